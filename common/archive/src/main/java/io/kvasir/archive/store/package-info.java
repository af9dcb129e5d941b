/// Object stores in directories and S3, and the archives that an operator configures. It knows
/// nothing of the objects' contents.
@NullMarked
package io.kvasir.archive.store;

import org.jspecify.annotations.NullMarked;
