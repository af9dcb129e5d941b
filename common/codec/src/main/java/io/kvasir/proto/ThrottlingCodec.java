package io.kvasir.proto;

import io.kvasir.model.error.Throttling;
import io.kvasir.model.error.Throttling.Cause;
import io.kvasir.model.error.Throttling.Kind;
import java.time.Duration;

/// The codec of throttle details. The retry delay is a field of the enclosing error.
public final class ThrottlingCodec {
    private ThrottlingCodec() {}

    public static io.kvasir.proto.v1.Throttling toWire(Throttling throttling) {
        return io.kvasir.proto.v1.Throttling.newBuilder()
                .setCauseValue(throttling.cause().number())
                .setKind(
                        switch (throttling.kind()) {
                            case ANY -> io.kvasir.proto.v1.Throttling.Kind.ANY;
                            case READ -> io.kvasir.proto.v1.Throttling.Kind.READ;
                            case WRITE -> io.kvasir.proto.v1.Throttling.Kind.WRITE;
                        })
                .setLimit(throttling.limit())
                .setKeyspace(throttling.keyspace())
                .setTable(throttling.table())
                .setIndex(throttling.index())
                .build();
    }

    public static Throttling fromWire(io.kvasir.proto.v1.Throttling wire, long retryAfterMs) {
        return new Throttling(
                Cause.of(wire.getCauseValue()),
                switch (wire.getKind()) {
                    case ANY, UNRECOGNIZED -> Kind.ANY;
                    case READ -> Kind.READ;
                    case WRITE -> Kind.WRITE;
                },
                wire.getLimit(),
                Duration.ofMillis(retryAfterMs),
                wire.getKeyspace(),
                wire.getTable(),
                wire.getIndex());
    }
}
