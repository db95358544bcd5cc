package io.quorate.consensus.raft.actor.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeerAddressesTest {

    private CompletableFuture<List<InetAddress>> dnsResult = CompletableFuture.failedFuture(new UnknownHostException());
    private final PeerAddresses addresses = new PeerAddresses(host -> dnsResult);

    private static List<InetAddress> address(int lastOctet) throws UnknownHostException {
        return List.of(InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) lastOctet}));
    }

    @Test
    void aNameThatNeverResolvedHasNoAddress() {
        assertThat(addresses.resolve("a").join()).isEmpty();
    }

    @Test
    void theLatestAddressIsUsedWhileDnsFails() throws UnknownHostException {
        for (int lastOctet = 1; lastOctet <= 2; lastOctet++) {
            dnsResult = CompletableFuture.completedFuture(address(lastOctet));
            assertThat(addresses.resolve("a").join()).isEqualTo(address(lastOctet));
        }
        dnsResult = CompletableFuture.failedFuture(new UnknownHostException());

        assertThat(addresses.resolve("a").join()).isEqualTo(address(2));
        assertThat(addresses.resolve("b").join()).isEmpty();
    }

    @Test
    void theResultOfASlowLookupIsUsedForTheNextConnection() throws UnknownHostException {
        dnsResult = CompletableFuture.completedFuture(address(1));
        addresses.resolve("a").join();
        dnsResult = new CompletableFuture<>();
        assertThat(addresses.resolve("a").join()).isEqualTo(address(1));

        dnsResult.complete(address(2));
        dnsResult = new CompletableFuture<>();

        assertThat(addresses.resolve("a").join()).isEqualTo(address(2));
    }
}
