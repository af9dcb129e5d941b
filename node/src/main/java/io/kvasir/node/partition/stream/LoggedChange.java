package io.kvasir.node.partition.stream;

import io.kvasir.model.Bytes;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.ByteWriter;
import io.kvasir.node.partition.format.KeyState;
import io.kvasir.node.partition.format.Stamp;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.LogRecord;
import java.util.Optional;

/// The part of a change record that backups and global tables read.
///
/// @param commit the version at which the change took effect, shared by a transaction's changes
/// @param oldImageRecorded whether an empty `oldImage` means that the item did not exist
public record LoggedChange(
        KeyState state, long commit, boolean oldImageRecorded, Optional<Bytes> oldImage) {
    private static final int NEW_IMAGE = 1;
    private static final int OLD_IMAGE = 2;
    private static final int OLD_IMAGE_RECORDED = 4;

    /// The new image comes last, as in `StreamedChange`.
    void write(ByteWriter writer) {
        writer.octet(
                        (state.attributes().isPresent() ? NEW_IMAGE : 0)
                                | (oldImage.isPresent() ? OLD_IMAGE : 0)
                                | (oldImageRecorded ? OLD_IMAGE_RECORDED : 0))
                .fixed64(commit)
                .varint(state.sizeBytes());
        state.stamp().write(writer);
        oldImage.ifPresent(writer::bytes);
        state.attributes().ifPresent(writer::raw);
    }

    static LoggedChange read(ByteReader reader) {
        int flags = reader.octet();
        long commit = reader.fixed64();
        int sizeBytes = reader.varint32();
        Stamp stamp = Stamp.read(reader);
        Optional<Bytes> oldImage =
                (flags & OLD_IMAGE) == 0 ? Optional.empty() : Optional.of(reader.bytes());
        Optional<Bytes> newImage =
                (flags & NEW_IMAGE) == 0 ? Optional.empty() : Optional.of(reader.rest());
        return new LoggedChange(
                new KeyState(stamp, newImage, sizeBytes),
                commit,
                (flags & OLD_IMAGE_RECORDED) != 0,
                oldImage);
    }

    /// Returns the size of the images.
    int bytes() {
        return state.attributes().map(Bytes::length).orElse(0)
                + oldImage.map(Bytes::length).orElse(0);
    }

    public LogRecord toWire(Bytes globalKey) {
        LogRecord.Builder wire =
                LogRecord.newBuilder()
                        .setState(state.toWire(globalKey))
                        .setCommit(commit)
                        .setOldImageRecorded(oldImageRecorded);
        oldImage.ifPresent(image -> wire.setOldImage(ItemCodec.toWire(image)));
        return wire.build();
    }
}
