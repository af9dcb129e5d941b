package io.kvasir.formats.source;

import io.kvasir.archive.text.RecordSource;
import io.kvasir.archive.text.SourceRecord;
import io.kvasir.formats.source.WorkbenchTable.Sample;
import io.kvasir.model.key.KeySchema;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/// The sample items of one table of a NoSQL Workbench model.
final class WorkbenchSource implements RecordSource {
    private final Iterator<Sample> samples;
    private final JsonRecords records;
    private final List<String> differences = new ArrayList<>();

    /// @param schema of the target table
    /// @param indexes of the target table
    WorkbenchSource(
            WorkbenchTable table,
            KeySchema schema,
            List<IndexDefinition> indexes,
            JsonRecords records) {
        this.samples = table.samples().iterator();
        this.records = records;
        if (!table.schema().equals(schema)) {
            differences.add(
                    "the table's key differs from that of " + table.name() + " in the model");
        }
        for (IndexDefinition wanted : table.indexes()) {
            if (indexes.stream().noneMatch(index -> hasSameKeys(index, wanted))) {
                differences.add(
                        "the table already existed without the model's index %s; add it with: kvasir index create"
                                .formatted(wanted.name()));
            }
        }
        if (!table.unapplied().isEmpty()) {
            differences.add(
                    "these settings of %s in the model are not applied: %s"
                            .formatted(table.name(), String.join(", ", table.unapplied())));
        }
    }

    private static boolean hasSameKeys(IndexDefinition one, IndexDefinition other) {
        return one.name().equals(other.name())
                && one.partitionKey().equals(other.partitionKey())
                && one.sortKey().equals(other.sortKey());
    }

    @Override
    public Optional<SourceRecord> next() {
        if (!samples.hasNext()) {
            return Optional.empty();
        }
        Sample sample = samples.next();
        return Optional.of(records.read(sample.line(), sample.text()));
    }

    @Override
    public List<String> remarks() {
        List<String> remarks = new ArrayList<>(differences);
        remarks.addAll(records.warnings());
        return remarks;
    }
}
