package io.quorate.sim.server;

import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.base.concurrent.Tasks;
import io.quorate.model.InstanceKey;
import io.quorate.sim.EventLoop;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

final class SimServerFixture implements ContractServerFixture {

    private final Flavor flavor;
    private final EventLoop loop = new EventLoop(1);
    private final Tasks backgroundTasks = loop.newProcess("background");
    private SimNetwork network = new SimNetwork(loop.environmentTasks(), 1);

    SimServerFixture(Flavor flavor) {
        this.flavor = flavor;
    }

    @Override
    public Flavor flavor() {
        return flavor;
    }

    @Override
    public Tasks tasks() {
        return loop.environmentTasks();
    }

    @Override
    public <T> CompletableFuture<T> fork(Supplier<T> work) {
        return backgroundTasks.fork(work);
    }

    @Override
    public ServerGateways gateways() {
        return network.gateways("node", backgroundTasks);
    }

    @Override
    public InstanceKey key(int server) {
        return server(server).key();
    }

    private SimServer server(int index) {
        return network.servers().get(index);
    }

    @Override
    public void reset() {
        network = new SimNetwork(loop.environmentTasks(), 1);
        for (int i = 0; i < SERVER_COUNT; i++) {
            network.addServer("db" + i, flavor);
        }
    }

    @Override
    public void replicate(int replica, int source) {
        server(replica).replicateFrom(server(source));
    }

    @Override
    public Supplier<Write.State> insert(int server, long row) {
        return network.addClient("app").write(server(server), row)::state;
    }

    @Override
    public Set<Long> rows(int server) {
        return server(server).rows().keySet();
    }

    @Override
    public void setNetTimeout(int server, Duration timeout) {
        server(server).setNetTimeout(timeout);
    }

    @Override
    public void disableGtidStrictMode(int server) {
        server(server).setGtidStrictMode(false);
    }

    @Override
    public void kill(int server) {
        server(server).kill();
    }

    @Override
    public void start(int server) {
        server(server).start(/* writable= */ true);
    }

    @Override
    public void hang(int server) {
        server(server).hang();
    }

    @Override
    public void resume(int server) {
        server(server).resume();
    }

    @Override
    public void close() {
        loop.throwIfFailed();
        loop.close();
    }
}
