package io.kvasir.archive.format;

import com.google.common.collect.AbstractIterator;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A table's items at one version, from the first of several bases that is intact. All bases yield
/// the same items in key order, so a later one continues after the last key.
final class FallbackCursor extends AbstractIterator<ArchiveRecord>
        implements Cursor<ArchiveRecord> {
    private final Iterator<Span> bases;
    private final BiFunction<Span, KeySelection, Cursor<ArchiveRecord>> opener;
    private final Consumer<CorruptArchiveException> onDamage;
    private KeySelection rest;
    private @Nullable Cursor<ArchiveRecord> current;
    private @Nullable CorruptArchiveException firstDamage;

    /// @param bases at least one, in order of preference
    FallbackCursor(
            List<Span> bases,
            KeySelection keys,
            BiFunction<Span, KeySelection, Cursor<ArchiveRecord>> opener,
            Consumer<CorruptArchiveException> onDamage) {
        this.bases = bases.iterator();
        this.rest = keys;
        this.opener = opener;
        this.onDamage = onDamage;
    }

    @Override
    protected @Nullable ArchiveRecord computeNext() {
        while (true) {
            try {
                if (current == null) {
                    current = opener.apply(bases.next(), rest);
                }
                if (!current.hasNext()) {
                    return endOfData();
                }
                ArchiveRecord record = current.next();
                rest = rest.startingAfter(record.getKey());
                return record;
            } catch (CorruptArchiveException damage) {
                close();
                onDamage.accept(damage);
                firstDamage = firstDamage == null ? damage : firstDamage;
                if (!bases.hasNext()) {
                    throw firstDamage;
                }
            }
        }
    }

    @Override
    public void close() {
        if (current != null) {
            current.close();
            current = null;
        }
    }
}
