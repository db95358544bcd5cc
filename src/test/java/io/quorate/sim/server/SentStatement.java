package io.quorate.sim.server;

/** A changing statement on its way. */
final class SentStatement {
    final Statement.Kind kind;
    final String text;
    final Connection.BlockingChange change;
    final StatementExecution execution = new StatementExecution();
    final long sentAt;
    final ServerSession sender;
    final long epoch;
    private final Connection connection;
    long abandonedAt = Long.MAX_VALUE;

    SentStatement(
            Connection connection,
            ServerSession sender,
            Statement.Kind kind,
            String text,
            Connection.BlockingChange change) {
        this.connection = connection;
        this.sender = sender;
        this.sentAt = connection.now();
        this.epoch = connection.gateways.lastEpoch();
        this.kind = kind;
        this.text = text;
        this.change = change;
    }

    Statement statement(SimServer server) {
        return new Statement(
                connection.gateways.node,
                connection.claim,
                server,
                kind,
                text,
                sentAt,
                server.leaderReads.haveOvertaken(epoch, abandonedAt));
    }

    void begin(SimServer server) {
        sender.begin(kind, execution);
        change.begin(server, execution);
    }

    void beginLate(SimServer server) {
        sender.hasHeldRequest = false;
        if (!sender.isKilled) {
            server.network.reportLateStatement(statement(server));
            begin(server);
        }
    }
}
