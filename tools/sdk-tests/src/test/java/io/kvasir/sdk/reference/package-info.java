/// A small in-memory reference implementation of DynamoDB, against which Kvasir's responses are
/// compared operation by operation. It shares no logic with the real evaluator: expressions are
/// syntax trees here and are rendered as text only for the system under test.
@NullMarked
package io.kvasir.sdk.reference;

import org.jspecify.annotations.NullMarked;
