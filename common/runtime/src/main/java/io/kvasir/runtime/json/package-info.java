/// JSON output of commands, the console and reports. It uses no reflection and no Jackson databind,
/// which would slow a command's start.
@NullMarked
package io.kvasir.runtime.json;

import org.jspecify.annotations.NullMarked;
