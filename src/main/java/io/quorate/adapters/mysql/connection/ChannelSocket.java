package io.quorate.adapters.mysql.connection;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.channels.SocketChannel;

/**
 * A socket on top of a {@code SocketChannel}. Unlike {@link SocketChannel#socket()}, it can be subclassed. It delegates
 * only the methods that the driver and the TLS layer call.
 */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // The channel has its own locks.
abstract class ChannelSocket extends Socket {
    final SocketChannel channel;

    ChannelSocket() throws IOException {
        super(java.net.Proxy.NO_PROXY);
        channel = SocketChannel.open();
    }

    @Override
    public void bind(SocketAddress local) throws IOException {
        channel.socket().bind(local);
    }

    @Override
    public void setSoTimeout(int millis) throws SocketException {
        channel.socket().setSoTimeout(millis);
    }

    @Override
    public int getSoTimeout() throws SocketException {
        return channel.socket().getSoTimeout();
    }

    @Override
    public int getSoLinger() throws SocketException {
        return channel.socket().getSoLinger();
    }

    @Override
    public void shutdownInput() throws IOException {
        channel.socket().shutdownInput();
    }

    /** The TLS layer calls this as it closes, and would then wait another read timeout for a server that hangs. */
    @Override
    public void shutdownOutput() throws IOException {
        close();
    }

    @Override
    public boolean isInputShutdown() {
        return channel.socket().isInputShutdown();
    }

    @Override
    public boolean isOutputShutdown() {
        return channel.socket().isOutputShutdown();
    }

    @Override
    public boolean isConnected() {
        return channel.socket().isConnected();
    }

    @Override
    public boolean isBound() {
        return channel.socket().isBound();
    }

    @Override
    public boolean isClosed() {
        return channel.socket().isClosed();
    }

    @Override
    public InetAddress getInetAddress() {
        return channel.socket().getInetAddress();
    }

    @Override
    public int getPort() {
        return channel.socket().getPort();
    }

    @Override
    public InetAddress getLocalAddress() {
        return channel.socket().getLocalAddress();
    }

    @Override
    public int getLocalPort() {
        return channel.socket().getLocalPort();
    }

    @Override
    public void close() throws IOException {
        channel.close();
        super.close();
    }
}
