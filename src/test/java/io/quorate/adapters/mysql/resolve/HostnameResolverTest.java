package io.quorate.adapters.mysql.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.MySqlSettings.NameResolution;
import io.quorate.adapters.mysql.MySqlSettings.NameResolution.OwnNameSource;
import io.quorate.adapters.mysql.MySqlSettings.NameResolution.ResolveMethod;
import io.quorate.base.regex.UserPattern;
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
        private final Map<String, String> canonicalNames = new HashMap<>();
        private int lookupCount;
        private boolean timesOut;

        @Override
        public String canonicalName(String host, Duration timeout) throws IOException {
            lookupCount++;
            if (timesOut) {
                throw new SocketTimeoutException("the DNS lookup timed out");
            }
            String name = canonicalNames.get(host);
            if (name == null) {
                throw new UnknownHostException(host);
            }
            return name;
        }

        @Override
        public List<InetAddress> addresses(String host, Duration timeout) throws IOException {
            lookupCount++;
            byte[] ipv6Address = new byte[16];
            ipv6Address[15] = 1;
            return List.of(InetAddress.getByAddress(ipv6Address), InetAddress.getByAddress(new byte[] {10, 0, 0, 7}));
        }
    }

    private HostnameResolver resolver(ResolveMethod method) {
        return resolver(method, Optional.empty());
    }

    private HostnameResolver resolver(ResolveMethod method, Optional<UserPattern> rejectPattern) {
        NameResolution settings = new NameResolution(
                method, OwnNameSource.HOSTNAME, rejectPattern, Duration.ofMinutes(60), Duration.ofSeconds(1), 3306);
        return new HostnameResolver(settings, nameService, clock);
    }

    @Test
    void resolvesWithoutBlockingOnlyWhenNoLookupIsNeeded() {
        nameService.canonicalNames.put("db1", "db1.example.com");
        HostnameResolver cnameResolver = resolver(ResolveMethod.CNAME);
        assertThat(cnameResolver.resolveWithoutBlocking("db1")).isEmpty();
        assertThat(nameService.lookupCount).isZero();
        cnameResolver.resolve("db1");
        assertThat(cnameResolver.resolveWithoutBlocking("db1")).contains("db1.example.com");
        assertThat(resolver(ResolveMethod.NONE).resolveWithoutBlocking("db1")).contains("db1");
    }

    @Test
    void doesNotResolveNamesByDefault() {
        assertThat(resolver(ResolveMethod.NONE).resolve(" db1 ")).isEqualTo("db1");
        assertThat(resolver(ResolveMethod.DEFAULT).resolve("db1")).isEqualTo("db1");
        assertThat(nameService.lookupCount).isZero();
    }

    @Test
    void cachesTheCanonicalNameForAnHour() {
        nameService.canonicalNames.put("db1", "db1.example.com");
        HostnameResolver resolver = resolver(ResolveMethod.CNAME);
        assertThat(resolver.resolve("db1")).isEqualTo("db1.example.com");
        assertThat(resolver.resolve("db1")).isEqualTo("db1.example.com");
        assertThat(nameService.lookupCount).isEqualTo(1);
        clock.now = clock.now.plus(Duration.ofMinutes(61));
        nameService.canonicalNames.put("db1", "db1.example.net");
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
        nameService.canonicalNames.put("db1", "db1.example.com");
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
        assertThat(nameService.lookupCount).isEqualTo(1);
        nameService.timesOut = false;
        nameService.canonicalNames.put("db2", "db2.example.com");
        clock.now = clock.now.plus(Duration.ofSeconds(11));
        assertThat(resolver.resolve("db2")).isEqualTo("db2.example.com");
    }

    @Test
    void ignoresResultsThatMatchTheRejectPattern() {
        nameService.canonicalNames.put("db1", "ip-10-0-0-1.internal");
        HostnameResolver resolver = resolver(ResolveMethod.CNAME, Optional.of(UserPattern.compile("^ip-")));
        assertThat(resolver.resolve("db1")).isEqualTo("db1");
        assertThat(resolver.cachedNames()).isEmpty();
    }

    @Test
    void recordsTheHostnamesThatServersReport() {
        HostnameResolver resolver = resolver(ResolveMethod.NONE);
        resolver.recordOwnName("10.0.0.1", "db1");
        resolver.recordOwnName("db1", "db1");
        assertThat(resolver.resolve("10.0.0.1")).isEqualTo("db1");
        assertThat(resolver.cachedNames()).containsExactly(Map.entry("10.0.0.1", "db1"));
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
        assertThat(nameService.lookupCount).isZero();
    }

    @Test
    void aNameWithoutAPtrRecordResolvesToItself() {
        nameService.canonicalNames.putAll(Map.of("db1", "10.0.0.7", "db2", "fd00:0:0:0:0:0:0:7"));
        assertThat(resolver(ResolveMethod.CNAME).resolve("db1")).isEqualTo("db1");
        assertThat(resolver(ResolveMethod.ADDR).resolve("db2")).isEqualTo("db2");
    }

    @Test
    void onlyTheAddrMethodDoesReverseLookups() {
        nameService.canonicalNames.put("10.0.0.7", "db1");
        assertThat(resolver(ResolveMethod.CNAME).resolve("10.0.0.7")).isEqualTo("10.0.0.7");
        assertThat(resolver(ResolveMethod.ADDR).resolve("10.0.0.7")).isEqualTo("db1");
    }
}
