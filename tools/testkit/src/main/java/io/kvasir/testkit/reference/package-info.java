/// The brute-force reference for vector searches. It shares no logic with the real search.
@NullMarked
package io.kvasir.testkit.reference;

import org.jspecify.annotations.NullMarked;
