package io.kvasir.routing.execute.call;

import com.google.protobuf.ByteString;
import io.kvasir.proto.internal.v1.KeysRead;
import io.kvasir.proto.internal.v1.Lock;
import io.kvasir.proto.internal.v1.PartialThrottle;
import io.kvasir.proto.internal.v1.Projection;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.proto.v1.Consistency;
import io.kvasir.routing.execute.call.RequestBatcher.Merger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A merger of reads for one partition. Equal keys, and equal range reads, are sent once, with the
/// number of their callers. Only reads with equal options are merged: one that waits for a replica
/// to catch up would delay the others.
///
/// Reads are merged before they are sent and never join a call in flight, so a shared result is as
/// fresh as a separate one. That holds for strong reads too.
final class ReadMerger implements Merger<ReadRequest, ReadResponse> {
    /// The distinct keys of a call. Limits the response size: each can return an item of 400 KB.
    static final int KEYS_MAX = 100;

    /// The keys of a call, counting repetitions. Each caller decodes its own copy of the result, so
    /// this limits the memory that one response expands to.
    static final int KEY_CALLERS_MAX = 256;

    /// Likewise for a range read, whose page can have 1 MB.
    static final int RANGE_CALLERS_MAX = 100;

    private record Kind(
            int consistency,
            @Nullable Projection projection,
            int itemBytesMax,
            long appliedIndexMin,
            long stalenessMaxMs,
            boolean withExpired,
            int admission,
            boolean written) {}

    private final Predicate<ReadRequest> isWritten;

    /// @param isWritten whether a recent write affects an eventual read. Such reads are not merged
    ///   with others, because one of them would send the whole batch to the leader
    ReadMerger(Predicate<ReadRequest> isWritten) {
        this.isWritten = isWritten;
    }

    static boolean isMergeable(ReadRequest request) {
        return request.getAppliedIndexMin() == 0;
    }

    @Override
    public Object kind(ReadRequest request) {
        if (request.hasRange()) {
            return request;
        }
        KeysRead keys = request.getKeys();
        return new Kind(
                request.getConsistencyValue(),
                keys.hasProjection() ? keys.getProjection() : null,
                keys.getItemBytesMax(),
                request.getAppliedIndexMin(),
                request.getStalenessMaxMs(),
                request.getWithExpired(),
                request.getAdmissionValue(),
                request.getConsistency() != Consistency.STRONG && isWritten.test(request));
    }

    @Override
    public boolean isCommonKind(ReadRequest request) {
        return request.hasKeys() && !request.getKeys().hasProjection();
    }

    @Override
    public Predicate<ReadRequest> newBatchLimit() {
        Set<ByteString> keys = new HashSet<>();
        int[] callers = new int[1];
        return request -> {
            if (request.hasRange()) {
                return ++callers[0] <= RANGE_CALLERS_MAX;
            }
            for (int i = 0; i < request.getKeys().getKeysCount(); i++) {
                keys.add(request.getKeys().getKeys(i));
            }
            callers[0] += request.getKeys().getKeysCount();
            return keys.size() <= KEYS_MAX && callers[0] <= KEY_CALLERS_MAX;
        };
    }

    @Override
    public ReadRequest merged(List<ReadRequest> requests, long[] earlierNanos) {
        ReadRequest.Builder merged = requests.getFirst().toBuilder();
        if (merged.hasRange()) {
            return merged.addCallers(requests.size()).build();
        }
        Map<ByteString, Integer> callers = new LinkedHashMap<>();
        boolean repeats = false;
        for (ReadRequest request : requests) {
            for (int i = 0; i < request.getKeys().getKeysCount(); i++) {
                repeats |= callers.merge(request.getKeys().getKeys(i), 1, Integer::sum) > 1;
            }
        }
        merged.getKeysBuilder().clearKeys().addAllKeys(callers.keySet());
        return (repeats ? merged.addAllCallers(callers.values()) : merged).build();
    }

    /// The part of a throttled caller of a range has only an error.
    @Override
    public List<ReadResponse> splitReply(List<ReadRequest> requests, ReadResponse reply) {
        List<ReadResponse> parts = new ArrayList<>(requests.size());
        Admissions admissions = new Admissions(reply);
        Map<ByteString, Integer> positions = new HashMap<>();
        for (ReadRequest request : requests) {
            parts.add(
                    request.hasRange()
                            ? admissions.next(0).map(ReadMerger::failed).orElse(reply)
                            : part(request, reply, positions, admissions));
        }
        return parts;
    }

    /// @param positions the keys of the earlier requests, numbered in the order of `merged`
    private static ReadResponse part(
            ReadRequest request,
            ReadResponse reply,
            Map<ByteString, Integer> positions,
            Admissions admissions) {
        ReadResponse.Builder part =
                ReadResponse.newBuilder()
                        .setAppliedIndex(reply.getAppliedIndex())
                        .setStalenessMs(reply.getStalenessMs())
                        .setLastDeleteBefore(reply.getLastDeleteBefore())
                        .setLastDeleteAfter(reply.getLastDeleteAfter());
        List<ByteString> keys = request.getKeys().getKeysList();
        for (int i = 0; i < keys.size(); i++) {
            Integer earlier = positions.putIfAbsent(keys.get(i), positions.size());
            int position = earlier == null ? positions.size() - 1 : earlier;
            part.addItems(
                    admissions
                            .next(position)
                            .map(error -> StoredItem.newBuilder().setThrottled(error).build())
                            .orElse(reply.getItems(position)));
        }
        for (int i = 0; i < reply.getLocksCount(); i++) {
            Lock lock = reply.getLocks(i);
            // Like a node, report no lock on a throttled key. A key's first position is served
            // first.
            int at = keys.indexOf(lock.getKey());
            if (at >= 0 && !part.getItems(at).hasThrottled()) {
                part.addLocks(lock);
            }
        }
        return part.build();
    }

    private static ReadResponse failed(StorageError error) {
        return ReadResponse.newBuilder().setError(error).build();
    }

    /// The assignment of a response's partial throttles to callers: the earliest are served.
    private static final class Admissions {
        private final Map<Integer, PartialThrottle> throttles = new HashMap<>();
        private final Map<Integer, Integer> callers = new HashMap<>();

        Admissions(ReadResponse reply) {
            reply.getPartialThrottlesList()
                    .forEach(throttle -> throttles.put(throttle.getPosition(), throttle));
        }

        /// Returns the error for the next caller at this position; empty if it is served.
        Optional<StorageError> next(int position) {
            PartialThrottle throttle = throttles.get(position);
            return throttle != null
                            && callers.merge(position, 1, Integer::sum) > throttle.getAdmitted()
                    ? Optional.of(throttle.getError())
                    : Optional.empty();
        }
    }
}
