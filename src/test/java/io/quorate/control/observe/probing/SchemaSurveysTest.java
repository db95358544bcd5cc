package io.quorate.control.observe.probing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.Schemas;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.base.concurrent.Tasks;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.rewind.SchemaSurvey;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

class SchemaSurveysTest {

    private static final SchemaSurvey SURVEY = new SchemaSurvey(List.of("shop.log"), List.of(), false, false);
    private static final Topology CLUSTER = Topologies.parse("a\n+ b");

    private Duration elapsed = Duration.ZERO;
    private Duration readingTime = Duration.ZERO;
    private int readings;

    private final Schemas schemas = fake(Schemas.class, (method, arguments) -> {
        readings++;
        elapsed = elapsed.plus(readingTime);
        return Optional.of(SURVEY);
    });
    private final ServerGateway gateway = fake(ServerGateway.class, (method, arguments) -> schemas);
    private final SchemaSurveys surveys = new SchemaSurveys(
            fake(ServerGateways.class, (method, arguments) -> gateway), fake(Tasks.class, (method, arguments) -> {
                if (method.equals("execute")) {
                    ((Runnable) arguments[0]).run();
                }
                return method.equals("nanoTime") ? elapsed.toNanos() : Topologies.NOW.plus(elapsed);
            }));

    private static <T> T fake(Class<T> type, BiFunction<String, Object[], Object> answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answer.apply(method.getName(), arguments)));
    }

    private void checkFor(Duration period, Topology cluster) {
        for (; elapsed.compareTo(period) < 0; elapsed = elapsed.plus(SchemaSurveys.CHECK_INTERVAL)) {
            surveys.check(List.of(cluster));
        }
    }

    @Test
    void readsAPrimarySixTimesAnHour() {
        checkFor(Duration.ofHours(1), CLUSTER);

        assertThat(readings).isEqualTo(6);
        assertThat(surveys.of(CLUSTER)).contains(SURVEY);
    }

    @Test
    void readsASlowServerLessOften() {
        readingTime = Duration.ofSeconds(2);

        checkFor(Duration.ofHours(1), CLUSTER);

        assertThat(readings).isEqualTo(1);
    }

    @Test
    void skipsAnUnreachablePrimaryAndASingleServer() {
        checkFor(Duration.ofMinutes(1), Topologies.parse("a refused\n+ b"));
        checkFor(Duration.ofMinutes(2), Topologies.parse("a"));

        assertThat(readings).isZero();
    }
}
