package io.kvasir.proto;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.Path;
import io.kvasir.model.expression.UpdateResult;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import java.util.SequencedSet;
import java.util.function.Function;
import java.util.function.Predicate;

/// The encoding of items in the log and the store. It is the wire encoding, except that in a large
/// item each number takes its shorter notation, such as `1E125` instead of 126 digits. DynamoDB
/// counts two bytes for that number, and a log entry must fit any item that DynamoDB accepts.
///
/// Requests, whose bytes identify a retry, and responses to clients always use plain digits.
/// Readers accept both notations, so stored items need no marker, and their equality never depends
/// on their bytes alone. Small items are stored unchanged, which costs nothing; several of them fit
/// in an entry.
public final class StoredForm {
    /// Larger items have their numbers shortened.
    static final int PLAIN_BYTES_MAX = 128 * 1024;

    /// The maximum factor by which shortening shrinks a number and its framing.
    private static final int SHORTENED_TIMES_MAX = 20;

    /// The length prefixes around a number may grow with it.
    private static final int LENGTHS_BYTES = 3;

    private StoredForm() {}

    /// Encodes an item for storage.
    public static ByteString of(Item item) {
        return ItemCodec.toWire(shortened(ItemWriter.encode(item)));
    }

    /// Converts an item from the wire encoding to the stored one.
    ///
    /// @throws InvalidArgumentException if a large item is malformed
    public static ByteString shortened(ByteString item) {
        return item.size() > PLAIN_BYTES_MAX
                ? ItemCodec.toWire(shortened(BackingArray.of(item)))
                : item;
    }

    /// Like [#shortened(ByteString)], but copies nothing if no number changes.
    public static Bytes shortened(Bytes item) {
        return item.length() > PLAIN_BYTES_MAX
                ? transcoded(item, StoredForm::mayShrink, StoredForm::shorter)
                : item;
    }

    /// Converts a stored item to the encoding for clients, with numbers in plain digits.
    ///
    /// @throws InvalidArgumentException if a large item is malformed
    public static ByteString plain(ByteString stored) {
        if (!mayBeShortened(stored.size())
                || !ItemReader.read(stored, in -> hasNumber(in, ItemReader::hasExponent))) {
            return stored;
        }
        return ItemCodec.toWire(expanded(BackingArray.of(stored)));
    }

    /// Returns a close upper bound on the size of the result of [#plain].
    public static long plainBytes(ByteString stored) {
        return mayBeShortened(stored.size())
                ? stored.size() + ItemReader.read(stored, StoredForm::savedBytes)
                : stored.size();
    }

    /// Changes some parts of a stored item, and copies the others. The result has the bytes that
    /// [#of] returns for the whole changed item.
    ///
    /// @param update the result of an update of the partial item that `selection` decoded
    /// @throws InvalidArgumentException if the item is malformed
    public static Bytes changed(Bytes stored, PathSelection selection, UpdateResult update) {
        Function<Decimal, String> notation =
                stored.length() > PLAIN_BYTES_MAX ? StoredForm::shorter : Decimal::toString;
        Bytes changed =
                ItemReader.read(
                        stored,
                        in -> {
                            ItemWriter out = new ItemWriter(stored.length(), notation);
                            selection.spliceEntries(
                                    in,
                                    Path.heads(update.touched()),
                                    update.item().attributes(),
                                    out);
                            return out.toBytes();
                        });
        return inOwnNotation(changed, stored);
    }

    /// Copies some attributes of a stored item, in the order of their names in `names`. The result
    /// has the bytes that [#of] returns for them.
    ///
    /// @throws InvalidArgumentException if the item is malformed
    public static Bytes only(Bytes stored, SequencedSet<String> names) {
        return copied(
                stored,
                (in, out) -> {
                    for (String name : names) {
                        ItemReader found = in.find(Bytes.utf8(name));
                        if (found != null) {
                            found.copyElement(out);
                        }
                    }
                });
    }

    /// Like [#only], for all attributes except one.
    public static Bytes without(Bytes stored, String name) {
        Bytes omitted = Bytes.utf8(name);
        return copied(
                stored,
                (in, out) -> {
                    while (in.next()) {
                        if (!in.isNamed(omitted)) {
                            in.copyElement(out);
                        }
                    }
                });
    }

    private interface Copier {
        void copy(ItemReader in, ItemWriter out) throws InvalidProtocolBufferException;
    }

    private static Bytes copied(Bytes stored, Copier copier) {
        Bytes copied =
                ItemReader.read(
                        stored,
                        in -> {
                            ItemWriter out = new ItemWriter();
                            copier.copy(in, out);
                            return out.toBytes();
                        });
        return inOwnNotation(copied, stored);
    }

    /// An item's size in plain digits decides the notation of all its numbers, including those that
    /// were copied from `stored`. Even a large item's may be plain, if release 0.1.0 stored it.
    private static Bytes inOwnNotation(Bytes changed, Bytes stored) {
        boolean mayBecomePlain =
                changed.length() <= PLAIN_BYTES_MAX && mayBeShortened(stored.length());
        return shortened(mayBecomePlain ? expanded(changed) : changed);
    }

    private static boolean mayBeShortened(int storedBytes) {
        return storedBytes > PLAIN_BYTES_MAX / SHORTENED_TIMES_MAX;
    }

    private static Bytes expanded(Bytes item) {
        return transcoded(item, ItemReader::hasExponent, Decimal::toString);
    }

    /// An exponent takes at least two characters, so it only shortens numbers like 1000 and 0.001.
    private static boolean mayShrink(ItemReader number) {
        if (number.length() < "1000".length()) {
            return false;
        }
        byte[] text = number.array();
        int first = number.offset() + (text[number.offset()] == '-' ? 1 : 0);
        int last = number.offset() + number.length() - 1;
        return (text[last] == '0' && text[last - 1] == '0' && text[last - 2] == '0')
                || (text[first] == '0' && text[first + 2] == '0');
    }

    private static String shorter(Decimal number) {
        String plain = number.toString();
        String exponential = number.toExponentialString();
        return exponential.length() < plain.length() ? exponential : plain;
    }

    private static Bytes transcoded(
            Bytes item, Predicate<ItemReader> selected, Function<Decimal, String> notation) {
        if (!ItemReader.read(item, in -> hasNumber(in, selected))) {
            return item;
        }
        return ItemReader.read(
                item,
                in -> {
                    ItemWriter out = new ItemWriter(item.length(), notation);
                    out.transcode(in, selected);
                    return out.toBytes();
                });
    }

    private static boolean hasNumber(ItemReader in, Predicate<ItemReader> selected)
            throws InvalidProtocolBufferException {
        boolean found = false;
        while (!found && in.next()) {
            found =
                    in.type() == ValueType.N
                            ? selected.test(in)
                            : in.type().mayContainNumbers() && hasNumber(in.elements(), selected);
        }
        return found;
    }

    private static long savedBytes(ItemReader in) throws InvalidProtocolBufferException {
        long saved = 0;
        while (in.next()) {
            if (in.type().mayContainNumbers()) {
                saved += savedBytes(in.elements());
            } else if (in.type() == ValueType.N && in.hasExponent()) {
                saved += in.number().toString().length() - in.length() + LENGTHS_BYTES;
            }
        }
        return saved;
    }
}
