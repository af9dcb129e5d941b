package io.kvasir.router.http;

import io.kvasir.model.Bytes;
import io.kvasir.router.limit.UnsentResponses.Reservation;
import java.util.Map;

/// An HTTP response. The server adds the content length.
///
/// @param memory the room that the handler reserved for the body; the server releases it
public record HttpReply(int status, Map<String, String> headers, Bytes body, Reservation memory) {
    public HttpReply(int status, Map<String, String> headers, Bytes body) {
        this(status, headers, body, Reservation.NONE);
    }
}
