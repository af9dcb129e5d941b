/// Plans the recovery from lost control planes and lost quorums. Pure: reports in, commands out.
@NullMarked
package io.kvasir.control.recovery;

import org.jspecify.annotations.NullMarked;
