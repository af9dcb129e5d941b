/// The web console on a control plane's HTTP port: its pages, its JSON documents, and the calls
/// that it makes through routers.
@NullMarked
package io.kvasir.control.console;

import org.jspecify.annotations.NullMarked;
