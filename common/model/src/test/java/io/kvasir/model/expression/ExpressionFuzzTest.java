package io.kvasir.model.expression;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/// A coverage-guided search for input that causes anything worse than a validation error. The build
/// only replays the inputs in `ExpressionFuzzTestInputs`; `JAZZER_FUZZ=1 ./mvnw test -pl
/// common/model -am -Dtest=ExpressionFuzzTest` searches for more.
class ExpressionFuzzTest {
    @FuzzTest(maxDuration = "2m")
    void throwsOnlyValidationErrors(FuzzedDataProvider data) {
        RandomGenerator random =
                RandomGeneratorFactory.of("L64X128MixRandom").create(data.consumeLong());
        ExpressionTextTest.tryAll(data.consumeRemainingAsString(), random);
    }
}
