package io.kvasir.router.http;

import io.kvasir.router.limit.UnsentResponses;
import io.kvasir.runtime.rpc.NetworkThreads;
import io.netty.channel.Channel;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/// Functions that invoke the handler and complete its responses, for both protocols.
final class Replies {
    private record Second(long epoch, String text) {}

    private static volatile Second now = new Second(0, "");

    /// Java's RFC 1123 formatter writes one-digit days, but HTTP requires two digits.
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US);

    private Replies() {}

    /// Converts an exception from the handler into a failed future.
    static CompletableFuture<HttpReply> to(HttpRequest request, HttpHandler handler) {
        try {
            return handler.handle(request);
        } catch (RuntimeException fault) {
            return CompletableFuture.failedFuture(fault);
        }
    }

    /// Counts a response until it is sent.
    static UnsentResponses.Reservation reserve(
            HttpReply reply, Channel client, UnsentResponses unsent) {
        return unsent.replace(
                reply.memory(), reply.body().length(), () -> NetworkThreads.disconnect(client));
    }

    /// Visits the handler's headers, and then those that the server adds. Clients use the date to
    /// correct clock skew.
    static void forEachHeader(HttpReply reply, BiConsumer<String, String> visitor) {
        reply.headers().forEach(visitor);
        visitor.accept("date", date(TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis())));
        visitor.accept("content-length", Integer.toString(reply.body().length()));
    }

    static String date(long epoch) {
        Second last = now;
        if (last.epoch() != epoch) {
            last =
                    new Second(
                            epoch,
                            DATE.format(Instant.ofEpochSecond(epoch).atOffset(ZoneOffset.UTC)));
            now = last;
        }
        return last.text();
    }
}
