package io.quorate.service.port;

import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.ClientLog;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.control.route.proxy.DriverRoutes;
import io.quorate.control.route.publishing.HostNames;
import java.time.InstantSource;
import java.util.Optional;

/**
 * The components of a node that the services, HTTP and JMX use.
 *
 * @param localMember empty on a single node
 */
public record Ports(
        ReadModel readModel,
        ReplicatedLog log,
        DiscoveryCommands discovery,
        RecoveryCommands recovery,
        OperationCommands operations,
        HostNames hostNames,
        InstantSource clock,
        Optional<LocalMember> localMember,
        Audit audit,
        ConfigReloader configReloader,
        FindingQueries findings,
        AlertCommands alerts,
        TokenUses tokenUses,
        DriverRoutes drivers) {

    public Ports {
        log = log instanceof ClientLog ? log : new ClientLog(log);
    }

    /** For a node that was started without configuration files. */
    public Ports(
            ReadModel readModel,
            ReplicatedLog log,
            DiscoveryCommands discovery,
            RecoveryCommands recovery,
            OperationCommands operations,
            HostNames hostNames,
            InstantSource clock,
            Optional<LocalMember> localMember,
            Audit audit) {
        this(
                readModel,
                log,
                discovery,
                recovery,
                operations,
                hostNames,
                clock,
                localMember,
                audit,
                ConfigReloader.NONE,
                FindingQueries.NONE,
                AlertCommands.NONE,
                new TokenUses(),
                DriverRoutes.NONE);
    }

    public Ports withFindings(FindingQueries newFindings) {
        return new Ports(
                readModel,
                log,
                discovery,
                recovery,
                operations,
                hostNames,
                clock,
                localMember,
                audit,
                configReloader,
                newFindings,
                alerts,
                tokenUses,
                drivers);
    }
}
