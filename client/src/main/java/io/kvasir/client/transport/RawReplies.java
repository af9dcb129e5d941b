package io.kvasir.client.transport;

import io.kvasir.proto.OpaqueItems;
import io.kvasir.proto.internal.v1.RawGetItemResponse;
import io.kvasir.proto.internal.v1.RawPageResponse;
import io.kvasir.proto.internal.v1.RawReplyInfo;
import io.kvasir.proto.internal.v1.RawWriteItemResponse;
import io.kvasir.proto.v1.GetItemResponse;
import io.kvasir.proto.v1.PageResponse;
import io.kvasir.proto.v1.ReplyInfo;
import io.kvasir.proto.v1.WriteItemResponse;

/// Conversions from the raw responses of an [Exchange] to the protocol's, with [OpaqueItems].
final class RawReplies {
    private RawReplies() {}

    static GetItemResponse opaque(RawGetItemResponse raw) {
        GetItemResponse.Builder reply = GetItemResponse.newBuilder().setInfo(info(raw.getInfo()));
        if (raw.hasItem()) {
            reply.setItem(OpaqueItems.of(raw.getItem()));
        }
        return reply.build();
    }

    /// An exchange reports a failure beside the response, never in it.
    static WriteItemResponse opaque(RawWriteItemResponse raw) {
        WriteItemResponse.Builder reply =
                WriteItemResponse.newBuilder().setInfo(info(raw.getInfo()));
        if (raw.hasAttributes()) {
            reply.setAttributes(OpaqueItems.of(raw.getAttributes()));
        }
        return reply.build();
    }

    static PageResponse opaque(RawPageResponse raw) {
        PageResponse.Builder reply =
                PageResponse.newBuilder()
                        .setCount(raw.getCount())
                        .setScannedCount(raw.getScannedCount())
                        .setInfo(info(raw.getInfo()));
        raw.getItemsList().forEach(item -> reply.addItems(OpaqueItems.of(item)));
        if (raw.hasLastEvaluatedKey()) {
            reply.setLastEvaluatedKey(raw.getLastEvaluatedKey());
        }
        return reply.build();
    }

    private static ReplyInfo info(RawReplyInfo raw) {
        return ReplyInfo.newBuilder()
                .setSessionToken(raw.getSessionToken())
                .setStalenessMs(raw.getStalenessMs())
                .setCapacityUnits(raw.getCapacityUnits())
                .setCached(raw.getCached())
                .build();
    }
}
