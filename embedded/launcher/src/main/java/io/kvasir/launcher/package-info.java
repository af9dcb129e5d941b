/// Trial clusters and regions on loopback, stored in a directory: writes their settings, and runs
/// them as separate processes or in this one. Parses no options and prints nothing.
@NullMarked
package io.kvasir.launcher;

import org.jspecify.annotations.NullMarked;
