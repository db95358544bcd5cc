package io.quorate.control.route.proxy.haproxy;

import io.quorate.base.dns.NameLookups;
import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyKind;
import io.quorate.model.proxies.ProxyDefinition;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The configuration of a proxy of the type {@code haproxy}. */
public final class HaProxyKind implements ProxyKind {

    /** With a number, the name of a server that Quorate may point to any MySQL server. */
    public static final String SPARE_PREFIX = "quorate_spare";

    /** The address of a server that leads nowhere. It is from a network that RFC 5737 reserves for documentation. */
    public static final String NO_ADDRESS = "192.0.2.0";

    private static final String WRITER_BACKEND = "writerBackend";
    private static final String WRITER_FRONTEND = "writerFrontend";
    private static final String READER_BACKEND = "readerBackend";
    private static final String ALIAS = "{alias}";

    /** The characters that HAProxy allows in names. None of them has a meaning in a command. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._:-]+");

    private final Function<String, CompletableFuture<List<InetAddress>>> resolver;

    public HaProxyKind() {
        this(new NameLookups()::addresses);
    }

    HaProxyKind(Function<String, CompletableFuture<List<InetAddress>>> resolver) {
        this.resolver = resolver;
    }

    @Override
    public String type() {
        return "haproxy";
    }

    @Override
    public List<String> optionNames() {
        return Stream.concat(
                        Stream.of(WRITER_BACKEND, WRITER_FRONTEND, READER_BACKEND), ProxyDefinition.TLS_FILES.stream())
                .toList();
    }

    @Override
    public List<String> check(ProxyDefinition definition) {
        List<String> problems = new ArrayList<>();
        String address = definition.address();
        boolean isValidAddress = RuntimeApi.isUnixSocket(address)
                ? address.chars().noneMatch(Character::isISOControl)
                : ProxyDefinition.parseAddress(address).isPresent();
        if (!isValidAddress) {
            problems.add("\"address\" must be the host:port or the absolute path of HAProxy's stats socket");
        }
        if (ProxyDefinition.TLS_FILES.stream().anyMatch(definition.options()::containsKey)) {
            if (RuntimeApi.isUnixSocket(address)) {
                problems.add("a Unix socket has no TLS; remove " + String.join(", ", ProxyDefinition.TLS_FILES));
            } else if (ProxyDefinition.TLS_FILES.stream()
                    .anyMatch(field -> definition.option(field).orElse("").isEmpty())) {
                problems.add("TLS needs all of " + String.join(", ", ProxyDefinition.TLS_FILES));
            }
        }
        HaProxy.Sections sections = sections(definition, "alias");
        if (!sections.names().stream().allMatch(HaProxyKind::isName)) {
            problems.add("the name of a frontend or backend may contain only letters, digits, '.', '_', ':', '-' and "
                    + ALIAS);
        }
        if (sections.readerBackend().equals(Optional.of(sections.writerBackend()))) {
            problems.add("\"readerBackend\" must differ from \"writerBackend\"; set it to \"\" if there is none");
        }
        return problems;
    }

    @Override
    public Proxy open(ProxyDefinition definition, String clusterAlias, Duration timeout) {
        return new HaProxy(
                new RuntimeApi(definition, timeout), sections(definition, clusterAlias), new ResolvedNames(resolver));
    }

    private static HaProxy.Sections sections(ProxyDefinition definition, String alias) {
        String writerBackend = definition.option(WRITER_BACKEND).orElse(ALIAS + "_primary");
        return new HaProxy.Sections(
                definition.option(WRITER_FRONTEND).orElse(writerBackend).replace(ALIAS, alias),
                writerBackend.replace(ALIAS, alias),
                Optional.of(definition.option(READER_BACKEND).orElse(ALIAS + "_replicas"))
                        .filter(name -> !name.isEmpty())
                        .map(name -> name.replace(ALIAS, alias)));
    }

    static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }
}
