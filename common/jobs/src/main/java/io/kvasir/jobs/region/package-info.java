/// Multi-active global tables: membership, shared settings and the links between regions. The logic
/// reaches clusters only through the ports of `Region`, so that a simulation can run it.
@NullMarked
package io.kvasir.jobs.region;

import org.jspecify.annotations.NullMarked;
