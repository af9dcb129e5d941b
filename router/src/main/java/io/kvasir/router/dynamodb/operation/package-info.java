/// The declaration of an operation and the code that operations share; subpackages hold the
/// operations by feature. Operations call the routing core and do not depend on HTTP.
@NullMarked
package io.kvasir.router.dynamodb.operation;

import org.jspecify.annotations.NullMarked;
