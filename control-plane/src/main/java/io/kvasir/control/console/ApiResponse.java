package io.kvasir.control.console;

import io.kvasir.model.Bytes;
import io.kvasir.runtime.json.Json;

/// A console API response: a JSON document or an error.
///
/// @param status the HTTP status
public record ApiResponse(int status, Bytes json) {
    public static ApiResponse failed(int status, String reason) {
        return new ApiResponse(status, Json.object().put("error", reason).bytes());
    }
}
