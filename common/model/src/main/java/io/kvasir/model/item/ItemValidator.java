package io.kvasir.model.item;

import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue.ListValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import java.util.Map;

/// Validation of the limits that span a whole item: size, nesting depth and attribute names. The
/// error messages are DynamoDB's.
public final class ItemValidator {
    private static final String UPDATED_TOO_LARGE =
            "Item size to update has exceeded the maximum allowed size";

    private ItemValidator() {}

    /// Validates an item for a put.
    ///
    /// @return its size in bytes by DynamoDB's rules
    /// @throws InvalidArgumentException if it is too large or nested too deeply, or a name is empty
    ///   or too long
    public static long requireItem(Item item) {
        return require(item, 0, "Item size has exceeded the maximum allowed size");
    }

    /// Validates the result of an update. Only the size error differs from [#requireItem].
    ///
    /// @param otherBytes the size of unchanged attributes that `item` leaves out
    /// @return the whole item's size in bytes by DynamoDB's rules
    public static long requireUpdatedItem(Item item, long otherBytes) {
        return require(item, otherBytes, UPDATED_TOO_LARGE);
    }

    /// Rejects oversized lists before they are built: each element takes at least one byte.
    ///
    /// @param elements the total number of elements in the item's lists
    /// @throws InvalidArgumentException if the item would be too large
    public static void requireUpdatedElements(long elements) {
        if (elements > Limits.ITEM_BYTES_MAX) {
            throw new InvalidArgumentException(UPDATED_TOO_LARGE);
        }
    }

    /// Validates an expression attribute value.
    ///
    /// @throws InvalidArgumentException if it is nested too deeply, or a name in it is empty or too
    ///   long
    public static void requireValue(AttributeValue value) {
        if (value instanceof MapValue || value instanceof ListValue) {
            validatedSize(value, 1);
        }
    }

    private static long require(Item item, long otherBytes, String tooLarge) {
        long bytes = otherBytes + validatedSize(item.attributes(), 1);
        if (bytes > Limits.ITEM_BYTES_MAX) {
            throw new InvalidArgumentException(tooLarge);
        }
        return bytes;
    }

    private static void requireName(String name) {
        if (name.isEmpty()) {
            throw new InvalidArgumentException("Empty attribute name");
        }
        requireNameLength(name);
    }

    /// @throws InvalidArgumentException if an attribute name is too long
    public static void requireNameLength(String name) {
        // A char takes at most three bytes, so only long names need measuring.
        if (name.length() > Limits.ATTRIBUTE_NAME_BYTES_MAX / 3
                && ItemSize.utf8Length(name) > Limits.ATTRIBUTE_NAME_BYTES_MAX) {
            throw new InvalidArgumentException(
                    "One or more parameter values were invalid: Attribute name is too large, must be less than "
                            + (Limits.ATTRIBUTE_NAME_BYTES_MAX + 1)
                            + " bytes");
        }
    }

    public static InvalidArgumentException nestedTooDeep() {
        return new InvalidArgumentException(
                "Nesting Levels have exceeded supported limits: Attributes in the item have nested levels beyond supported limit");
    }

    private static long validatedSize(Map<String, AttributeValue> entries, int level) {
        long bytes = 0;
        for (var entry : entries.entrySet()) {
            requireName(entry.getKey());
            bytes += ItemSize.utf8Length(entry.getKey()) + validatedSize(entry.getValue(), level);
        }
        return bytes;
    }

    private static long validatedSize(AttributeValue value, int level) {
        if (value instanceof MapValue(var entries)) {
            return containerSize(entries.size(), level) + validatedSize(entries, level + 1);
        }
        if (value instanceof ListValue(var elements)) {
            long bytes = containerSize(elements.size(), level);
            for (AttributeValue element : elements) {
                bytes += validatedSize(element, level + 1);
            }
            return bytes;
        }
        return ItemSize.of(value);
    }

    /// The item itself is the first level, so maps and lists may nest one level less.
    private static long containerSize(long elements, int level) {
        if (level >= Limits.NESTING_LEVELS_MAX) {
            throw nestedTooDeep();
        }
        return ItemSize.CONTAINER_BYTES + elements * ItemSize.ELEMENT_BYTES;
    }
}
