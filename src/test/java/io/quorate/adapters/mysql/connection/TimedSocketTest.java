package io.quorate.adapters.mysql.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TimedSocketTest {
    private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final TimedSocket socket = new TimedSocket();
    private final Semaphore inputNotifications = new Semaphore(0);
    private final Socket peer;

    TimedSocketTest() throws IOException {
        socket.connect(listener.getLocalSocketAddress(), 30_000);
        peer = listener.accept();
    }

    @AfterEach
    void close() throws IOException {
        socket.close();
        peer.close();
        listener.close();
    }

    @Test
    void detectsThatThePeerClosedAfterManyWaitsAndReads() throws Exception {
        for (int i = 0; i < 200; i++) {
            socket.awaitInput(inputNotifications::release);
            peer.getOutputStream().write(i);
            assertThat(socket.getInputStream().read()).isEqualTo(i);
        }
        CountDownLatch peerCloseDetected = new CountDownLatch(1);
        socket.watch(peerCloseDetected::countDown);
        peer.close();
        peerCloseDetected.await();
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void countsReplyWaitTimeUntilTheGreetingArrives() throws Exception {
        socket.awaitInput(inputNotifications::release);
        assertThat(inputNotifications.tryAcquire(50, TimeUnit.MILLISECONDS)).isFalse();
        assertThat(socket.replyWaitTime()).isPositive();
        peer.getOutputStream().write(7);
        inputNotifications.acquire();
        assertThat(socket.replyWaitTime()).isZero();
    }

    @Test
    void closingNotifiesTheWaitingListenerAndMakesReadsThrowSocketException() throws Exception {
        InputStream in = socket.getInputStream();
        socket.awaitInput(inputNotifications::release);
        socket.close();
        inputNotifications.acquire();
        assertThatThrownBy(in::read).isInstanceOf(SocketException.class);
        assertThat(peer.getInputStream().read()).isEqualTo(-1);
    }
}
