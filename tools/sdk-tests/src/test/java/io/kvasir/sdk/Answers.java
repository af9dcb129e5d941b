package io.kvasir.sdk;

import io.kvasir.sdk.reference.Response;
import java.util.Comparator;

/// Helpers that normalize responses for comparison.
final class Answers {
    private Answers() {}

    /// Normalizes a response to match the expected one: sorts unordered items, and drops the error
    /// message if any text is acceptable.
    static Response comparable(Response response, Response expected) {
        return switch (response) {
            case Response.Many many -> ordered(many);
            case Response.Rejected rejected
                    when expected instanceof Response.Rejected wanted
                            && wanted.message().isEmpty() ->
                    new Response.Rejected(rejected.code(), "", rejected.item());
            default -> response;
        };
    }

    static Response ordered(Response response) {
        return response instanceof Response.Many(var items)
                ? new Response.Many(
                        items.stream().sorted(Comparator.comparing(Object::toString)).toList())
                : response;
    }
}
