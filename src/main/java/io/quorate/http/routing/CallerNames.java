package io.quorate.http.routing;

import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.RemoteAddress;
import io.quorate.base.dns.NameLookups;
import io.quorate.consensus.log.NodeClusterStatus.MemberStatus;
import io.quorate.http.Caller;
import io.quorate.service.Members;
import io.quorate.service.port.LocalMember;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Describes who sent a request, for the audit log. The description always includes the address that the connection came
 * from.
 */
public final class CallerNames {

    private static final Pattern IP_ADDRESS =
            Pattern.compile("[0-9.]{7,15}|[0-9a-f]{0,4}:[0-9a-f:.]{1,40}(%[\\w.-]{1,16})?");
    private static final long LOOKUP_TIMEOUT_SECONDS = 2;
    private static final NameLookups LOOKUPS = new NameLookups();

    private final Optional<LocalMember> localMember;
    private final Executor blockingExecutor;

    CallerNames(Optional<LocalMember> localMember, Executor blockingExecutor) {
        this.localMember = localMember;
        this.blockingExecutor = blockingExecutor;
    }

    /**
     * Describes the caller as {@code user@address}, ignoring any forwarding headers. If the user or the address is
     * unknown, that part is omitted.
     */
    public static String ofDirectRequest(HttpRequest request, Caller caller) {
        return ofDirectRequest(request, caller.user());
    }

    public static String ofDirectRequest(HttpRequest request, String user) {
        return format(
                user, remoteAddress(request).map(InetAddress::getHostAddress).orElse(""));
    }

    /**
     * Like {@link #ofDirectRequest}, but describes a request that another node forwarded as {@code user@client via
     * peer}. The forwarding headers are trusted only if the connection comes from an address of the member that they
     * name.
     */
    CompletionStage<String> of(HttpRequest request, Caller caller) {
        String directName = ofDirectRequest(request, caller);
        Optional<MemberStatus> peer =
                request.getHeader(LeaderProxy.FORWARDED_BY).flatMap(header -> findPeer(header.value()));
        String forwardedForChain = request.getHeader(LeaderProxy.FORWARDED_FOR)
                .map(HttpHeader::value)
                .orElse("");
        String clientAddress = forwardedForChain
                .substring(forwardedForChain.lastIndexOf(',') + 1)
                .strip();
        Optional<InetAddress> remoteAddress = remoteAddress(request)
                .filter(address -> !address.getHostAddress().equals(clientAddress));
        if (peer.isEmpty()
                || remoteAddress.isEmpty()
                || !IP_ADDRESS.matcher(clientAddress).matches()) {
            return CompletableFuture.completedFuture(directName);
        }
        String forwardedName = format(caller.user(), clientAddress) + " via "
                + remoteAddress.get().getHostAddress();
        return hasAddress(peer.get(), remoteAddress.get())
                .thenApplyAsync(isPeer -> isPeer ? forwardedName : directName, blockingExecutor)
                .completeOnTimeout(directName, LOOKUP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private Optional<MemberStatus> findPeer(String id) {
        return localMember
                .map(member -> member.nodeCluster().status())
                .filter(status -> !status.self().equals(id))
                .flatMap(status -> Members.byId(status, id));
    }

    private static CompletableFuture<Boolean> hasAddress(MemberStatus member, InetAddress remoteAddress) {
        CompletableFuture<Boolean> isFound = CompletableFuture.completedFuture(false);
        for (String address : Stream.concat(Stream.of(member.address()), member.httpUri().stream())
                .toList()) {
            String host = address.replaceAll("^https?://|(:\\d+)?/?$", "");
            isFound = isFound.thenCompose(isAlreadyFound -> isAlreadyFound
                    ? CompletableFuture.completedFuture(true)
                    : LOOKUPS.addresses(host)
                            .handle((resolvedAddresses, failure) ->
                                    failure == null && resolvedAddresses.contains(remoteAddress)));
        }
        return isFound;
    }

    private static String format(String user, String address) {
        return user.isEmpty() || address.isEmpty() ? user + address : user + "@" + address;
    }

    private static Optional<InetAddress> remoteAddress(HttpRequest request) {
        return request.getAttribute(AttributeKeys.remoteAddress).flatMap(RemoteAddress::getAddress);
    }
}
