package io.kvasir.proto;

import com.google.protobuf.ByteString;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.proto.internal.v1.FeedRequest;
import io.kvasir.proto.internal.v1.KeysRead;
import io.kvasir.proto.internal.v1.PassFeedRequest;
import io.kvasir.proto.internal.v1.PipelineRequest;
import io.kvasir.proto.internal.v1.ReadChangesRequest;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.TransactAction;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.WriteRequest;
import java.util.List;

/// The keyspace that a storage request counts against in queues and limits: that of its first key.
public final class RequestKeyspaces {
    /// The result for a request without keys, and for steps that complete a transaction.
    public static final int NONE = 0;

    private RequestKeyspaces() {}

    public static int of(Object request) {
        return switch (request) {
            case WriteRequest write ->
                    write.getOperationsCount() == 0 ? NONE : ofKey(write.getOperations(0).getKey());
            case ReadRequest read ->
                    read.hasRange() ? ofKey(read.getRange().getStart()) : ofKeys(read.getKeys());
            case TransactRequest step -> ofStep(step);
            case PipelineRequest each ->
                    switch (each.getRequestCase()) {
                        case READ -> of(each.getRead());
                        case WRITE -> of(each.getWrite());
                        case STEP -> of(each.getStep());
                        case REQUEST_NOT_SET -> NONE;
                    };
            case FeedRequest feed -> feed.getIndex();
            case PassFeedRequest pass -> pass.getIndex();
            case ReadChangesRequest changes -> changes.getKeyspace();
            default -> NONE;
        };
    }

    public static int ofKeys(KeysRead read) {
        return read.getKeysCount() == 0 ? NONE : ofKey(read.getKeys(0));
    }

    private static int ofStep(TransactRequest step) {
        if (step.hasPrepare()) {
            List<TransactAction> actions = step.getPrepare().getActionsList();
            return actions.isEmpty() ? NONE : ofKey(actions.getFirst().getOperation().getKey());
        }
        return step.hasExecute() || step.hasBegin() || step.hasCommit()
                ? ofKey(step.getTransaction().getHome())
                : NONE;
    }

    public static int ofKey(ByteString key) {
        if (key.size() < GlobalKey.KEYSPACE_BYTES) {
            return NONE;
        }
        int keyspace = 0;
        for (int i = 0; i < GlobalKey.KEYSPACE_BYTES; i++) {
            keyspace = keyspace << Byte.SIZE | (key.byteAt(i) & 0xFF);
        }
        return keyspace;
    }
}
