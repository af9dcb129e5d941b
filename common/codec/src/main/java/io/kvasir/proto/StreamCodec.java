package io.kvasir.proto;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamTagChange;
import io.kvasir.model.table.StreamView;
import io.kvasir.proto.v1.DisableStream;
import io.kvasir.proto.v1.StreamState;
import java.time.Instant;
import java.util.Optional;

/// The protobuf codec for change stream metadata.
public final class StreamCodec {
    private StreamCodec() {}

    public static io.kvasir.proto.v1.ChangeStream toWire(ChangeStream stream) {
        var wire = io.kvasir.proto.v1.ChangeStream.newBuilder();
        stream.resourcePolicy().map(ResourcePolicyCodec::toWire).ifPresent(wire::setResourcePolicy);
        return wire.setNumber(stream.number())
                .setCreatedAtMs(stream.createdAt().toEpochMilli())
                .setView(toWire(stream.view()))
                .setState(
                        switch (stream.state()) {
                            case ENABLING -> StreamState.STREAM_ENABLING;
                            case ENABLED -> StreamState.STREAM_ENABLED;
                            case DISABLING -> StreamState.STREAM_DISABLING;
                            case DISABLED -> StreamState.STREAM_DISABLED;
                        })
                .setRetentionHours(stream.retentionHours())
                .setEndedAtMs(stream.endedAt().map(Instant::toEpochMilli).orElse(0L))
                .addAllTags(TableSettingsCodec.toWire(stream.tags()))
                .build();
    }

    /// @throws InvalidArgumentException if the view is missing or unknown
    public static ChangeStream fromWire(io.kvasir.proto.v1.ChangeStream wire) {
        return new ChangeStream(
                wire.getNumber(),
                Instant.ofEpochMilli(wire.getCreatedAtMs()),
                fromWire(wire.getView()),
                switch (wire.getState()) {
                    case STREAM_ENABLING, STREAM_STATE_UNSPECIFIED, UNRECOGNIZED ->
                            ChangeStream.State.ENABLING;
                    case STREAM_ENABLED -> ChangeStream.State.ENABLED;
                    case STREAM_DISABLING -> ChangeStream.State.DISABLING;
                    case STREAM_DISABLED -> ChangeStream.State.DISABLED;
                },
                wire.getRetentionHours(),
                wire.getEndedAtMs() == 0
                        ? Optional.empty()
                        : Optional.of(Instant.ofEpochMilli(wire.getEndedAtMs())),
                TableSettingsCodec.tags(wire.getTagsList()),
                ResourcePolicyCodec.fromWire(wire.hasResourcePolicy(), wire.getResourcePolicy()));
    }

    static io.kvasir.proto.v1.StreamTagChange toWire(StreamTagChange change) {
        return io.kvasir.proto.v1.StreamTagChange.newBuilder()
                .setStream(change.stream())
                .addAllPut(TableSettingsCodec.toWire(change.put()))
                .addAllRemoved(change.removed())
                .build();
    }

    static StreamTagChange fromWire(io.kvasir.proto.v1.StreamTagChange wire) {
        return new StreamTagChange(
                wire.getStream(),
                TableSettingsCodec.tags(wire.getPutList()),
                wire.getRemovedList());
    }

    public static io.kvasir.proto.v1.StreamView toWire(StreamView view) {
        return switch (view) {
            case KEYS_ONLY -> io.kvasir.proto.v1.StreamView.STREAM_KEYS_ONLY;
            case NEW_IMAGE -> io.kvasir.proto.v1.StreamView.STREAM_NEW_IMAGE;
            case OLD_IMAGE -> io.kvasir.proto.v1.StreamView.STREAM_OLD_IMAGE;
            case NEW_AND_OLD_IMAGES -> io.kvasir.proto.v1.StreamView.STREAM_NEW_AND_OLD_IMAGES;
        };
    }

    /// @throws InvalidArgumentException if it is missing or unknown
    public static StreamView fromWire(io.kvasir.proto.v1.StreamView wire) {
        return switch (wire) {
            case STREAM_KEYS_ONLY -> StreamView.KEYS_ONLY;
            case STREAM_NEW_IMAGE -> StreamView.NEW_IMAGE;
            case STREAM_OLD_IMAGE -> StreamView.OLD_IMAGE;
            case STREAM_NEW_AND_OLD_IMAGES -> StreamView.NEW_AND_OLD_IMAGES;
            case STREAM_VIEW_UNSPECIFIED, UNRECOGNIZED ->
                    throw new InvalidArgumentException(
                            "the view of a stream is missing or unknown; it must be"
                                    + " STREAM_KEYS_ONLY, STREAM_NEW_IMAGE, STREAM_OLD_IMAGE or"
                                    + " STREAM_NEW_AND_OLD_IMAGES");
        };
    }

    public static io.kvasir.proto.v1.StreamSettings toWire(StreamSettings settings) {
        return io.kvasir.proto.v1.StreamSettings.newBuilder()
                .setView(toWire(settings.view()))
                .setRetentionHours(settings.retentionHours())
                .build();
    }

    /// @throws InvalidArgumentException if a value is missing or not allowed
    public static StreamSettings fromWire(io.kvasir.proto.v1.StreamSettings wire) {
        return new StreamSettings(
                fromWire(wire.getView()),
                wire.getRetentionHours() == 0
                        ? ChangeStream.RETENTION_HOURS_DEFAULT
                        : wire.getRetentionHours());
    }

    static io.kvasir.proto.v1.StreamChange toWire(StreamChange change) {
        var wire = io.kvasir.proto.v1.StreamChange.newBuilder();
        return switch (change) {
            case StreamChange.Enable(StreamSettings settings) ->
                    wire.setEnable(toWire(settings)).build();
            case StreamChange.Disable disable ->
                    wire.setDisable(DisableStream.getDefaultInstance()).build();
            case StreamChange.Retain(int hours) -> wire.setRetentionHours(hours).build();
        };
    }

    /// @throws InvalidArgumentException if a value is missing or not allowed
    static StreamChange fromWire(io.kvasir.proto.v1.StreamChange wire) {
        return switch (wire.getChangeCase()) {
            case ENABLE -> new StreamChange.Enable(fromWire(wire.getEnable()));
            case DISABLE -> new StreamChange.Disable();
            case RETENTION_HOURS -> new StreamChange.Retain(wire.getRetentionHours());
            case CHANGE_NOT_SET ->
                    throw new InvalidArgumentException(
                            "stream_change names no change; it must be enable, disable or"
                                    + " retention_hours");
        };
    }
}
