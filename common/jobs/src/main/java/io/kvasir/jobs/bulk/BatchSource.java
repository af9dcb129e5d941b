package io.kvasir.jobs.bulk;

import io.kvasir.model.table.Table;
import java.io.Closeable;
import java.io.IOException;

/// The part of a job in which puts differ from updates and deletes. It keeps its position and
/// counts in the job's state.
interface BatchSource extends Closeable {
    boolean isExhausted() throws IOException;

    /// Reads the next records or items, and makes up to `limit` writes the pending batch.
    void plan(Table table, int limit) throws IOException, InterruptedException;

    /// Writes the pending batch, which an earlier attempt may have planned and partly written.
    void apply(Table table) throws IOException, InterruptedException;

    @Override
    default void close() throws IOException {}
}
