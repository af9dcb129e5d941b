package io.kvasir.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.proto.v1.BulkOperation;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

class RewindOutputTest {
    @Test
    void onlyAnUndoWarnsOfTheItemsThatItPutBack() {
        assertThat(notes(BulkOperation.Kind.UNDO_REWIND, 2)).contains("2 items", "deleted again");
        assertThat(notes(BulkOperation.Kind.UNDO_REWIND, 0)).isEmpty();
        assertThat(notes(BulkOperation.Kind.REWIND, 2)).isEmpty();
    }

    private static String notes(BulkOperation.Kind kind, int putBack) {
        BulkOperation.Builder job = BulkOperation.newBuilder().setKind(kind);
        job.getRewindBuilder().setRecreatedItems(putBack);
        var err = new ByteArrayOutputStream();
        var out = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
        RewindOutput.print(
                new Screen(out, new PrintStream(err, true, UTF_8), false, false, 80), job.build());
        return err.toString(UTF_8);
    }
}
