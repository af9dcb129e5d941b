/// Changes of the users and settings that the cluster holds. Callers are already authorized.
@NullMarked
package io.kvasir.router.config;

import org.jspecify.annotations.NullMarked;
