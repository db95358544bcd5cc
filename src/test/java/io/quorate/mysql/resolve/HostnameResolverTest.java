package io.quorate.mysql.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.UserPattern;
import io.quorate.mysql.MySqlSettings.Names;
import io.quorate.mysql.MySqlSettings.Names.OwnName;
import io.quorate.mysql.MySqlSettings.Names.ResolveMethod;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HostnameResolverTest {

    private final FakeNameService nameService = new FakeNameService();
    private final MovableClock clock = new MovableClock();

    private static final class MovableClock implements InstantSource {
        private Instant now = Instant.parse("2026-01-01T00:00:00Z");

        @Override
        public Instant instant() {
            return now;
        }
    }

    private static final class FakeNameService implements NameService {
        private final Map<String, String> canonical = new HashMap<>();
        private int lookups;
        private boolean timesOut;

        @Override
        public String canonicalName(String host, Duration timeout) throws IOException {
            lookups++;
            if (timesOut) {
                throw new SocketTimeoutException("the DNS lookup timed out");
            }
            String name = canonical.get(host);
            if (name == null) {
                throw new UnknownHostException(host);
            }
            return name;
        }

        @Override
        public List<InetAddress> addresses(String host, Duration timeout) throws IOException {
            lookups++;
            byte[] v6 = new byte[16];
            v6[15] = 1;
            return List.of(InetAddress.getByAddress(v6), InetAddress.getByAddress(new byte[] {10, 0, 0, 7}));
        }
    }

    private HostnameResolver resolver(ResolveMethod method) {
        return resolver(method, Optional.empty());
    }

    private HostnameResolver resolver(ResolveMethod method, Optional<UserPattern> reject) {
        Names settings =
                new Names(method, OwnName.HOSTNAME, reject, Duration.ofMinutes(60), Duration.ofSeconds(1), 3306);
        return new HostnameResolver(settings, nameService, clock);
    }

    @Test
    void resolvesWithoutBlockingOnlyWhenNoLookupIsNeeded() {
        nameService.canonical.put("db1", "db1.example.com");
        HostnameResolver cnameResolver = resolver(ResolveMethod.CNAME);
        assertThat(cnameResolver.resolveWithoutBlocking("db1")).isEmpty();
        assertThat(nameService.lookups).isZero();
        cnameResolver.resolve("db1");
        assertThat(cnameResolver.resolveWithoutBlocking("db1")).contains("db1.example.com");
        assertThat(resolver(ResolveMethod.NONE).resolveWithoutBlocking("db1")).contains("db1");
    }

    @Test
    void doesNotResolveNamesByDefault() {
        assertThat(resolver(ResolveMethod.NONE).resolve(" db1 ")).isEqualTo("db1");
        assertThat(resolver(ResolveMethod.DEFAULT).resolve("db1")).isEqualTo("db1");
        assertThat(nameService.lookups).isZero();
    }

    @Test
    void cachesTheCanonicalNameForAnHour() {
        nameService.canonical.put("db1", "db1.example.com");
        HostnameResolver resolver = resolver(ResolveMethod.CNAME);
        assertThat(resolver.resolve("db1")).isEqualTo("db1.example.com");
        assertThat(resolver.resolve("db1")).isEqualTo("db1.example.com");
        assertThat(nameService.lookups).isEqualTo(1);
        clock.now = clock.now.plus(Duration.ofMinutes(61));
        nameService.canonical.put("db1", "db1.example.net");
        assertThat(resolver.resolve("db1")).isEqualTo("db1.example.net");
    }

    @Test
    void prefersTheIpv4Address() {
        assertThat(resolver(ResolveMethod.IP).resolve("db1")).isEqualTo("10.0.0.7");
    }

    @Test
    void cachesAFailedLookupForAMinute() {
        HostnameResolver resolver = resolver(ResolveMethod.CNAME);
        assertThat(resolver.resolve("db1")).isEqualTo("db1");
        nameService.canonical.put("db1", "db1.example.com");
        assertThat(resolver.resolve("db1")).isEqualTo("db1");
        clock.now = clock.now.plus(Duration.ofSeconds(61));
        assertThat(resolver.resolve("db1")).isEqualTo("db1.example.com");
    }

    @Test
    void pausesLookupsAfterADnsTimeout() {
        nameService.timesOut = true;
        HostnameResolver resolver = resolver(ResolveMethod.CNAME);
        assertThat(resolver.resolve("db1")).isEqualTo("db1");
        assertThat(resolver.resolve("db2")).isEqualTo("db2");
        assertThat(nameService.lookups).isEqualTo(1);
        nameService.timesOut = false;
        nameService.canonical.put("db2", "db2.example.com");
        clock.now = clock.now.plus(Duration.ofSeconds(11));
        assertThat(resolver.resolve("db2")).isEqualTo("db2.example.com");
    }

    @Test
    void ignoresResultsThatMatchTheRejectPattern() {
        nameService.canonical.put("db1", "ip-10-0-0-1.internal");
        HostnameResolver resolver = resolver(ResolveMethod.CNAME, Optional.of(UserPattern.compile("^ip-")));
        assertThat(resolver.resolve("db1")).isEqualTo("db1");
        assertThat(resolver.known()).isEmpty();
    }

    @Test
    void recordsTheHostnamesThatServersReport() {
        HostnameResolver resolver = resolver(ResolveMethod.NONE);
        resolver.recordOwnName("10.0.0.1", "db1");
        resolver.recordOwnName("db1", "db1");
        assertThat(resolver.resolve("10.0.0.1")).isEqualTo("db1");
        assertThat(resolver.known()).containsExactly(Map.entry("10.0.0.1", "db1"));
        resolver.reset();
        assertThat(resolver.resolve("10.0.0.1")).isEqualTo("10.0.0.1");
    }

    @Test
    void doesNotResolveDetachedOrMissingNames() {
        HostnameResolver resolver = resolver(ResolveMethod.CNAME);
        assertThat(resolver.resolve("//db1")).isEqualTo("//db1");
        assertThat(resolver.resolve("_")).isEqualTo("_");
        assertThat(resolver.resolve("")).isEmpty();
        assertThat(resolver.resolve("db1,db2")).isEqualTo("db1,db2");
        assertThat(nameService.lookups).isZero();
    }

    @Test
    void aNameWithoutPtrRecordIsKept() {
        nameService.canonical.putAll(Map.of("db1", "10.0.0.7", "db2", "fd00:0:0:0:0:0:0:7"));
        assertThat(resolver(ResolveMethod.CNAME).resolve("db1")).isEqualTo("db1");
        assertThat(resolver(ResolveMethod.ADDR).resolve("db2")).isEqualTo("db2");
    }

    @Test
    void onlyTheAddrMethodDoesReverseLookups() {
        nameService.canonical.put("10.0.0.7", "db1");
        assertThat(resolver(ResolveMethod.CNAME).resolve("10.0.0.7")).isEqualTo("10.0.0.7");
        assertThat(resolver(ResolveMethod.ADDR).resolve("10.0.0.7")).isEqualTo("db1");
    }
}
