/// The batching of a thread's work, shared by routers and nodes. Not part of the Java client's API.
@NullMarked
package io.kvasir.model.batch;

import org.jspecify.annotations.NullMarked;
