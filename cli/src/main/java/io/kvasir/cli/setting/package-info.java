/// The commands for the settings that a cluster holds.
@NullMarked
package io.kvasir.cli.setting;

import org.jspecify.annotations.NullMarked;
