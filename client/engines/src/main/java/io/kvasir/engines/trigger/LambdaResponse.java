package io.kvasir.engines.trigger;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.kvasir.engines.trigger.Target.Delivery;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A parser for the failures that a Lambda handler reports in a successful HTTP response or on
/// standard output: partial batch responses and function errors.
///
/// Lambda fails a batch on any invalid JSON. Here a receiver may return arbitrary text, so only a
/// JSON object that starts a line and has the property `batchItemFailures` is held to Lambda's
/// rules.
final class LambdaResponse {
    private static final String FAILURES = "batchItemFailures";
    private static final String IDENTIFIER = "itemIdentifier";
    private static final int EXCERPT_CHARS_MAX = 200;

    /// Also matches misspellings, which must not pass for success.
    private static final Pattern FAILURES_KEY =
            Pattern.compile("(?i)batch[_-]?items?[_-]?failures?");

    private static final Pattern NONEMPTY_FAILURES =
            Pattern.compile(FAILURES_KEY.pattern() + "[\"']?\\s*+:\\s*+\\[\\s*+[^\\]]");

    private static final Pattern OBJECT_START = Pattern.compile("(?m)^[ \\t\\uFEFF]*+\\{");

    /// The plain-text body that Lambda's runtime interface emulator returns with status 200.
    private static final Pattern EMULATOR_TIMEOUT =
            Pattern.compile("Task timed out after [0-9.]+ seconds\\s*");

    /// Also accepts objects as Python's `print` and Node's `console.log` write them.
    private static final JsonFactory JSON =
            JsonFactory.builder()
                    .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES)
                    .enable(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                    .build();

    private final List<String> sequenceNumbers;
    private OptionalInt firstFailed = OptionalInt.empty();

    /// Why the response is invalid, which fails the whole batch.
    private Optional<String> violation = Optional.empty();

    private LambdaResponse(List<String> sequenceNumbers) {
        this.sequenceNumbers = sequenceNumbers;
    }

    /// The outcome that the partial batch responses in `output` report; success if there are none.
    ///
    /// @param sequenceNumbers of the event's records, in order
    static Delivery outcome(String output, List<String> sequenceNumbers) {
        LambdaResponse response = new LambdaResponse(sequenceNumbers);
        response.scan(unquoted(output));
        if (response.violation.isPresent()) {
            return new Delivery.Rejected(
                    "invalid partial batch response: " + response.violation.get());
        }
        return response.firstFailed.isEmpty()
                ? Target.DONE
                : new Delivery.Rejected(
                        FAILURES
                                + " names sequence number "
                                + sequenceNumbers.get(response.firstFailed.getAsInt()),
                        response.firstFailed);
    }

    /// The type and message of the function error that an HTTP response body holds, if any.
    static Optional<String> functionError(String body) {
        if (EMULATOR_TIMEOUT.matcher(body).matches()) {
            return Optional.of(excerpt(body));
        }
        String type = "";
        String message = "";
        try (JsonParser json = JSON.createParser(body.replaceFirst("^\\uFEFF", ""))) {
            boolean isObject = json.nextToken() == JsonToken.START_OBJECT;
            while (isObject && json.nextToken() == JsonToken.FIELD_NAME) {
                String name = json.currentName();
                boolean isText = json.nextToken() == JsonToken.VALUE_STRING;
                if (isText && name.equals("errorType")) {
                    type = json.getText();
                } else if (isText && name.equals("errorMessage")) {
                    message = ": " + json.getText();
                }
                json.skipChildren();
            }
        } catch (IOException e) {
            // Plain text, or truncated JSON: the properties read so far decide.
        }
        return type.isEmpty() ? Optional.empty() : Optional.of(excerpt(type + message));
    }

    /// A handler that serializes its response itself returns it inside a JSON string.
    private static String unquoted(String output) {
        if (!output.startsWith("\"{")) {
            return output;
        }
        try (JsonParser json = JSON.createParser(output)) {
            json.nextToken();
            String text = json.getText();
            return json.nextToken() == null ? text : output;
        } catch (IOException e) {
            return output;
        }
    }

    private void scan(String output) {
        char[] chars = output.toCharArray();
        Matcher start = OBJECT_START.matcher(output);
        int position = 0;
        while (violation.isEmpty() && start.find(position)) {
            int brace = start.end() - 1;
            try (JsonParser json = JSON.createParser(chars, brace, chars.length - brace)) {
                readObject(json);
                position = brace + (int) json.currentLocation().getCharOffset();
            } catch (IOException e) {
                int next = output.indexOf("\n{", brace);
                position = next < 0 ? output.length() : next;
                if (NONEMPTY_FAILURES.matcher(output).region(brace, position).find()) {
                    reject("it is not valid JSON");
                }
            }
        }
    }

    private void readObject(JsonParser json) throws IOException {
        boolean isResponse = false;
        try {
            json.nextToken();
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String name = json.currentName();
                isResponse |= name.equals(FAILURES);
                json.nextToken();
                if (FAILURES_KEY.matcher(name).matches()) {
                    readFailures(name, json);
                }
                json.skipChildren();
            }
        } catch (IOException e) {
            // The parser returns a name only together with the start of a valid value.
            JsonStreamContext context = json.getParsingContext();
            if (isResponse
                    || (context.getNestingDepth() == 1
                            && FAILURES.equals(context.getCurrentName()))) {
                reject("it is not valid JSON");
            }
            throw e;
        }
    }

    private void readFailures(String name, JsonParser json) throws IOException {
        if (json.currentToken() != JsonToken.START_ARRAY) {
            if (name.equals(FAILURES) && json.currentToken() != JsonToken.VALUE_NULL) {
                reject(FAILURES + " must be a list or null");
            }
            return;
        }
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (!name.equals(FAILURES)) {
                reject("the key is '" + name + "'; it must be " + FAILURES);
            }
            Optional<String> identifier = readIdentifier(json);
            int index = identifier.map(sequenceNumbers::indexOf).orElse(-1);
            if (index >= 0) {
                firstFailed = OptionalInt.of(Math.min(index, firstFailed.orElse(index)));
            } else if (identifier.isPresent()) {
                reject(
                        IDENTIFIER
                                + " is '"
                                + excerpt(identifier.get())
                                + "'; it must be a SequenceNumber of the batch");
            } else {
                reject("each entry must be an object with the string " + IDENTIFIER);
            }
        }
    }

    private static Optional<String> readIdentifier(JsonParser json) throws IOException {
        Optional<String> identifier = Optional.empty();
        boolean isObject = json.currentToken() == JsonToken.START_OBJECT;
        while (isObject && json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            if (json.nextToken() == JsonToken.VALUE_STRING && name.equals(IDENTIFIER)) {
                identifier = Optional.of(json.getText());
            }
            json.skipChildren();
        }
        json.skipChildren();
        return identifier;
    }

    private void reject(String reason) {
        violation = violation.or(() -> Optional.of(reason));
    }

    /// A receiver's text as one short line that is safe to print and to store.
    static String excerpt(String text) {
        String start = text.substring(0, Math.min(text.length(), EXCERPT_CHARS_MAX));
        return start.replaceAll("[\\p{Cc}\\p{Cs}]+", " ").strip();
    }
}
