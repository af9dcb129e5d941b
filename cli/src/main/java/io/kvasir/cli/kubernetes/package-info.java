/// The commands of the Helm chart's jobs, which create a release's secrets and its administrator.
/// The certificate libraries are on the class path only when they run, so those types must not
/// appear in the signatures that picocli inspects.
@NullMarked
package io.kvasir.cli.kubernetes;

import org.jspecify.annotations.NullMarked;
