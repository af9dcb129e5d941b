package io.kvasir.deploy;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.Set;

/// An ArchUnit condition that forbids reading a clock or creating a source of randomness. Pure code
/// receives both as arguments.
final class NoClockOrRandomness extends ArchCondition<JavaClass> {
    private static final Set<String> REJECTED_METHODS =
            Set.of(
                    "java.lang.System.currentTimeMillis",
                    "java.lang.System.nanoTime",
                    "java.lang.Math.random",
                    "java.lang.Thread.sleep",
                    "java.util.UUID.randomUUID",
                    "java.util.Collections.shuffle",
                    "java.util.random.RandomGenerator.getDefault",
                    "java.util.random.RandomGenerator.of");
    private static final Set<String> REJECTED_CONSTRUCTORS =
            Set.of("java.util.Random", "java.util.SplittableRandom", "java.security.SecureRandom");

    NoClockOrRandomness() {
        super("take time and chance as arguments");
    }

    @Override
    public void check(JavaClass type, ConditionEvents events) {
        for (JavaMethodCall call : type.getMethodCallsFromSelf()) {
            String owner = call.getTargetOwner().getName();
            String method = owner + "." + call.getName();
            boolean readsClock = owner.startsWith("java.time.") && call.getName().equals("now");
            if (readsClock || REJECTED_METHODS.contains(method)) {
                events.add(SimpleConditionEvent.violated(type, call.getDescription()));
            }
        }
        type.getConstructorCallsFromSelf().stream()
                .filter(call -> REJECTED_CONSTRUCTORS.contains(call.getTargetOwner().getName()))
                .forEach(call ->
                        events.add(SimpleConditionEvent.violated(type, call.getDescription())));
    }
}
