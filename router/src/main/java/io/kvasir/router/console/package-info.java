/// The router's side of the web console: traffic reports, and the calls of logged-in users.
@NullMarked
package io.kvasir.router.console;

import org.jspecify.annotations.NullMarked;
