package io.kvasir.jobs.bulk;

/// A failure that ends a job. Its message is `CODE: text`, with DynamoDB's codes.
final class BulkFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    BulkFailure(String code, String text) {
        super(code + ": " + text);
    }
}
