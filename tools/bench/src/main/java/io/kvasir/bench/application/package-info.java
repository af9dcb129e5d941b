/// The logic of the application workloads, which all stores share. It uses no store's client.
@NullMarked
package io.kvasir.bench.application;

import org.jspecify.annotations.NullMarked;
