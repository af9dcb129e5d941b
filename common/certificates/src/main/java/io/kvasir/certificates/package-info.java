/// A certificate authority that writes PEM files. It uses no other module than `files`, so that the
/// tests of every module can use it. Servers must not: Bouncy Castle is not on their class path.
@NullMarked
package io.kvasir.certificates;

import org.jspecify.annotations.NullMarked;
