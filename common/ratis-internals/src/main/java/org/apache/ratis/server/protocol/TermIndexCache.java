package org.apache.ratis.server.protocol;

import io.kvasir.replication.internals.PrivateMember;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// The switch that turns off Ratis's process-wide cache of [TermIndex] objects, which leaks.
///
/// The cache has a map of weak values for each term, and such a map drops its dead entries only
/// while it is used. Once no group is busy in a term, that term's map keeps about 70 bytes for
/// every log entry that the collector had not yet reached. It stays for as long as one position in
/// that term is alive, such as the last entry of an idle partition. Positions are compared by
/// value, so nothing needs the cache.
public final class TermIndexCache {
    private TermIndexCache() {}

    /// May be called at any time, and repeatedly.
    public static void disable() {
        PrivateMember.CACHED_TERMS.set(TermIndex.Impl.getCache(), new Terms());
    }

    /// Ratis calls only `computeIfAbsent` to look a position up: here, and then in [Indexes].
    private static final class Terms extends ConcurrentHashMap<Long, Indexes> {
        private static final long serialVersionUID = 1;
        private static final Indexes NONE = new Indexes();

        @Override
        public Indexes computeIfAbsent(
                Long term, Function<? super Long, ? extends Indexes> create) {
            return NONE;
        }
    }

    private static final class Indexes extends ConcurrentHashMap<Long, TermIndex> {
        private static final long serialVersionUID = 1;

        @Override
        public TermIndex computeIfAbsent(
                Long index, Function<? super Long, ? extends TermIndex> create) {
            return create.apply(index);
        }
    }
}
