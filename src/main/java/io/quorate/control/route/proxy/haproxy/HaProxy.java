package io.quorate.control.route.proxy.haproxy;

import io.quorate.control.route.proxy.ClusterServers;
import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyException;
import io.quorate.model.InstanceKey;
import io.quorate.model.Printable;
import io.quorate.model.proxies.ProxyRoute;
import io.quorate.model.proxies.ProxyState;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One cluster's sections of an HAProxy. A hold is a variable of the HAProxy process with an expiry time, for which
 * {@code conf/haproxy-hold.lua} makes new connections wait. Any node can end a hold, and it ends by itself if none does.
 * The script also saves the route and the hold to a file, so that they outlast a reload.
 *
 * <p>Do not hold connections with {@code set maxconn frontend}: raising the limit while a connection waits deadlocks
 * and aborts HAProxy versions without the fix for https://github.com/haproxy/haproxy/issues/2726, such as Debian 12's.
 */
final class HaProxy implements Proxy {

    record Sections(String writerFrontend, String writerBackend, Optional<String> readerBackend) {
        List<String> names() {
            return Stream.concat(Stream.of(writerFrontend, writerBackend), readerBackend.stream())
                    .distinct()
                    .toList();
        }

        /** As the script's commands take them. */
        String arguments() {
            return writerFrontend + " " + writerBackend
                    + readerBackend.map(name -> " " + name).orElse("");
        }
    }

    /**
     * @param hasScript whether HAProxy has loaded the script
     * @param hasSkippedScript whether the frontend has passed on connections without running the script
     */
    private record Frontend(
            boolean acceptsConnections, boolean isHeld, boolean hasScript, boolean hasSkippedScript, Saved saved) {}

    /** Whether the script's state file has the current route. {@code OFF} if there is no such file. */
    private enum Saved {
        YES,
        NO,
        FAILED,
        OFF
    }

    private record Snapshot(Frontend frontend, Backend writers, Backend readers) {}

    private static final Pattern SCRIPT_REPLY =
            Pattern.compile("held=(true|false) used=(true|false) saved=(yes|no|failed|off)(?:\\n\\S+ \\+\\S*)+\\s*");

    /** Longer than the longest drain and the default read-only window together. */
    private static final int HOLD_SECONDS = 30;

    /** HAProxy 2.6 accepts {@code set var} only in this mode. The mode ends with the connection. */
    private static final String ALLOW_SET_VAR = "experimental-mode on";

    private final RuntimeApi api;
    private final Sections sections;

    private final ResolvedNames names;

    private Backend lastWriters = Backend.NONE;
    private Backend lastReaders = Backend.NONE;
    private Saved lastSaved = Saved.OFF;

    HaProxy(RuntimeApi api, Sections sections, ResolvedNames names) {
        this.names = names;
        this.api = api;
        this.sections = sections;
    }

    @Override
    public List<String> parts() {
        return sections.names();
    }

    @Override
    public ProxyState read() throws ProxyException {
        Snapshot snapshot = snapshot();
        return new ProxyState(
                snapshot.frontend().acceptsConnections() ? snapshot.writers().serving() : List.of(),
                snapshot.readers().serving(),
                snapshot.frontend().isHeld());
    }

    @Override
    public boolean canWriteTo(InstanceKey server) throws ProxyException {
        Snapshot snapshot = snapshot();
        requireScript(snapshot.frontend());
        return !snapshot.writers().find(server).isEmpty();
    }

    @Override
    public boolean reaches(InstanceKey server) {
        return !lastWriters.find(server).isEmpty();
    }

    /** Only a backend with spare servers is changed, so a configuration without them keeps the addresses that it has. */
    @Override
    public void register(ClusterServers servers, Guard guard) throws ProxyException {
        if (lastSaved == Saved.OFF || lastSaved == Saved.FAILED || !hasSpares()) {
            return;
        }
        Map<InstanceKey, List<InetAddress>> addresses = resolve(servers.members());
        List<String> commands = new ArrayList<>(assignmentCommands(lastWriters, addresses, servers));
        commands.addAll(assignmentCommands(lastReaders, addresses, servers));
        if (!commands.isEmpty()) {
            commands.add("save quorate " + sections.arguments());
            change(commands, guard);
        }
    }

    private static List<String> assignmentCommands(
            Backend backend, Map<InstanceKey, List<InetAddress>> addresses, ClusterServers servers) {
        if (!backend.hasSpares() || backend.assignments().isEmpty()) {
            return List.of();
        }
        List<Assignment> wanted = new AddressPlan(backend, addresses, servers.hasLeft()).assignments();
        return wanted.equals(backend.assignments().get())
                ? List.of()
                : List.of(
                        ALLOW_SET_VAR,
                        setCommand("addresses", backend.name(), "str(" + Assignment.format(wanted) + ")"));
    }

    /** A node that runs beside a server may resolve that server's name to an address that works only on their host. */
    private Map<InstanceKey, List<InetAddress>> resolve(List<InstanceKey> servers) {
        List<InstanceKey> usable = servers.stream()
                .filter(server -> HaProxyKind.isName(server.host()))
                .toList();
        Map<String, List<InetAddress>> byHost =
                names.poll(usable.stream().map(InstanceKey::host).collect(Collectors.toSet()));
        Map<InstanceKey, List<InetAddress>> addresses = new TreeMap<>();
        usable.forEach(server -> addresses.put(
                server,
                byHost.getOrDefault(server.host(), List.of()).stream()
                        .filter(address -> !address.isAnyLocalAddress() && !address.isLinkLocalAddress())
                        .filter(address -> !address.isLoopbackAddress() || api.isLocal())
                        .toList()));
        return addresses;
    }

    private boolean hasSpares() {
        return lastWriters.hasSpares() || lastReaders.hasSpares();
    }

    @Override
    public void route(ProxyRoute route, Guard guard) throws ProxyException {
        Snapshot snapshot = snapshot();
        List<String> commands = new ArrayList<>(writerCommands(snapshot.writers(), route.primary()));
        // Readers are added first, so that the backend is never empty in between.
        List<BackendServer> readers = snapshot.readers().servers();
        readers.stream()
                .filter(server -> route.readers().contains(server.key()) && server.hasAddress() && !server.isEnabled())
                .forEach(server -> commands.add(server.enableCommand()));
        readers.stream()
                .filter(server -> !route.readers().contains(server.key()) && !server.isDisabled())
                .forEach(server -> commands.add(server.disableCommand()));
        if (!commands.isEmpty() || snapshot.frontend().saved() != Saved.YES) {
            changeAndSave(commands, snapshot.frontend(), guard);
        }
    }

    /** The process that a reload has replaced follows the route only through the state file. */
    @Override
    public boolean mayHaveHiddenConnections() throws ProxyException {
        return switch (snapshot().frontend().saved()) {
            case YES, NO -> false;
            case FAILED, OFF -> true;
        };
    }

    @Override
    public List<String> risks() throws ProxyException {
        return switch (snapshot().frontend().saved()) {
            case YES, NO -> List.of();
            case FAILED ->
                List.of(
                        "it cannot write QUORATE_STATE_FILE, so a reload loses its route; let HAProxy's user write to that folder");
            case OFF ->
                List.of(
                        "a reload loses its route, and the old process holds no connections; load haproxy-hold.lua and set QUORATE_STATE_FILE as in haproxy-managed.cfg");
        };
    }

    /**
     * If anything differs, the commands set every server. They then leave a single writer even if they run late, for
     * example in an HAProxy that was suspended.
     */
    private static List<String> writerCommands(Backend backend, Optional<InstanceKey> primary) {
        List<BackendServer> wanted = primary.map(backend::find).orElse(List.of());
        List<BackendServer> others = backend.servers().stream()
                .filter(server -> !wanted.contains(server))
                .toList();
        if (wanted.stream().allMatch(BackendServer::isEnabled)
                && others.stream().allMatch(BackendServer::isDisabled)
                && backend.connectionsOf(others) == 0) {
            return List.of();
        }
        List<String> commands = new ArrayList<>();
        others.forEach(server -> commands.add(server.disableCommand()));
        commands.addAll(closeCommands(others));
        wanted.forEach(server -> commands.add(server.enableCommand()));
        return List.copyOf(commands);
    }

    @Override
    public void hold(Guard guard) throws ProxyException {
        Frontend frontend = snapshot().frontend();
        requireScript(frontend);
        changeAndSave(List.of(ALLOW_SET_VAR, setExpiryCommand("date(" + HOLD_SECONDS + ")")), frontend, guard);
    }

    private void requireScript(Frontend frontend) throws ProxyException {
        if (!frontend.hasScript()) {
            throw new ProxyException("it cannot hold connections; load haproxy-hold.lua with lua-load-per-thread");
        }
        if (frontend.hasSkippedScript()) {
            throw new ProxyException(
                    "it cannot hold connections; add \"filter lua.quorate_hold\" to " + sections.writerFrontend());
        }
    }

    @Override
    public void release(Guard guard) throws ProxyException {
        Frontend frontend = snapshot().frontend();
        if (frontend.isHeld()) {
            changeAndSave(List.of(ALLOW_SET_VAR, setExpiryCommand("int(0)")), frontend, guard);
        }
    }

    @Override
    public int openWriterConnections() throws ProxyException {
        Backend writers = snapshot().writers();
        return writers.connectionsOf(writers.servers());
    }

    @Override
    public void closeWriterConnections(Guard guard) throws ProxyException {
        change(closeCommands(snapshot().writers().servers()), guard);
    }

    @Override
    public int openReaderConnections(InstanceKey server) throws ProxyException {
        Backend readers = snapshot().readers();
        return readers.connectionsOf(readers.find(server));
    }

    @Override
    public void closeReaderConnections(InstanceKey server, Guard guard) throws ProxyException {
        change(closeCommands(snapshot().readers().find(server)), guard);
    }

    private static List<String> closeCommands(List<BackendServer> servers) {
        return servers.stream().map(BackendServer::closeCommand).toList();
    }

    private String setExpiryCommand(String expression) {
        return setCommand("hold", sections.writerFrontend(), expression);
    }

    /** The script derives the variable's name in the same way. */
    private static String setCommand(String purpose, String section, String expression) {
        return "set var proc.quorate_" + purpose + "_"
                + HexFormat.of().formatHex(section.getBytes(StandardCharsets.UTF_8)) + " " + expression;
    }

    private void changeAndSave(List<String> commands, Frontend frontend, Guard guard) throws ProxyException {
        Stream<String> save =
                frontend.saved() == Saved.OFF ? Stream.of() : Stream.of("save quorate " + sections.arguments());
        change(Stream.concat(commands.stream(), save).toList(), guard);
    }

    private void change(List<String> commands, Guard guard) throws ProxyException {
        if (!commands.isEmpty()) {
            api.change(commands, guard);
        }
    }

    private Snapshot snapshot() throws ProxyException {
        for (String name : sections.names()) {
            if (!HaProxyKind.isName(name)) {
                throw new ProxyException("\"" + Printable.escapeLine(name) + "\" cannot be the name of a section;"
                        + " change the cluster's alias, or name the sections in Proxies");
            }
        }
        List<String> replies = query(name -> name);
        // Given a name that both a frontend and a backend have, "show stat" reports only one of them.
        if (!hasStatistics(replies)) {
            replies = query(name -> "-1");
        }
        String scriptReply = replies.get(replies.size() - 1);
        Frontend frontend = frontend(replies.get(1), replies.get(3), scriptReply);
        lastSaved = frontend.saved();
        lastWriters = Backend.parse(sections.writerBackend(), replies.get(2), replies.get(3), scriptReply);
        lastReaders = sections.readerBackend().isPresent()
                ? Backend.parse(sections.readerBackend().get(), replies.get(4), replies.get(5), scriptReply)
                : Backend.NONE;
        return new Snapshot(frontend, lastWriters, lastReaders);
    }

    private boolean hasStatistics(List<String> replies) throws ProxyException {
        return !Table.parseSection(replies.get(1), sections.writerFrontend()).isEmpty()
                && !Table.parseSection(replies.get(3), sections.writerBackend()).isEmpty()
                && (sections.readerBackend().isEmpty()
                        || !Table.parseSection(
                                        replies.get(5), sections.readerBackend().get())
                                .isEmpty());
    }

    /** @param selector gives the argument of {@code show stat} for a section's name */
    private List<String> query(UnaryOperator<String> selector) throws ProxyException {
        List<String> commands = new ArrayList<>(
                List.of("show cli level", "show stat " + selector.apply(sections.writerFrontend()) + " 1 -1"));
        Stream.concat(Stream.of(sections.writerBackend()), sections.readerBackend().stream())
                .forEach(backend -> {
                    commands.add("show servers state " + backend);
                    commands.add("show stat " + selector.apply(backend) + " 4 -1");
                });
        // Last, because the reply is a help text if the script is not loaded.
        commands.add("show quorate " + sections.arguments()
                + (sections.readerBackend().isPresent() ? "" : " -") + " addresses");
        String reply = api.query(commands);
        List<String> replies = List.of(reply.split("\n\n", commands.size()));
        if (List.of("user", "operator").contains(replies.get(0))) {
            throw new ProxyException("the stats socket lacks \"level admin\"; add that to HAProxy's configuration");
        }
        if (!replies.get(0).equals("admin") || replies.size() < commands.size()) {
            throw new ProxyException("the address is not the stats socket of HAProxy 2.6 or newer; it answered \""
                    + RuntimeApi.excerpt(reply) + "\""
                    + api.tlsRemedy());
        }
        return replies;
    }

    private Frontend frontend(String statistics, String serverStatistics, String scriptReply) throws ProxyException {
        Table.Row row = Table.parseSection(statistics, sections.writerFrontend()).stream()
                .findFirst()
                .orElseThrow(() -> new ProxyException(sections.writerFrontend()
                        + " is not a frontend or listen section; set \"writerFrontend\" in Proxies"));
        boolean isServerUsed = false;
        for (Table.Row server : Table.parseSection(serverStatistics, sections.writerBackend())) {
            isServerUsed |= !server.text("stot").equals("0");
        }
        Matcher script = SCRIPT_REPLY.matcher(scriptReply);
        boolean hasScript = script.matches();
        if (!hasScript && scriptReply.startsWith("held=")) {
            throw new ProxyException(
                    "its haproxy-hold.lua is outdated; install the one of this Quorate release, and reload HAProxy");
        }
        return new Frontend(
                List.of("OPEN", "FULL").contains(row.text("status")) && row.number("slim") > 0,
                hasScript && Boolean.parseBoolean(script.group(1)),
                hasScript,
                hasScript
                        && !Boolean.parseBoolean(script.group(2))
                        && isServerUsed
                        && !row.text("stot").equals("0"),
                hasScript ? Saved.valueOf(script.group(3).toUpperCase(Locale.ROOT)) : Saved.OFF);
    }
}
