package io.quorate.app.schedule;

import akka.actor.typed.ActorSystem;
import io.quorate.base.concurrent.PeriodicTask;
import io.quorate.config.Configuration;
import io.quorate.config.keys.PseudoGtidKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.act.operations.run.OperationServices;
import io.quorate.control.act.operations.run.PseudoGtidInjector;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.ReadModel;
import java.security.SecureRandom;

/** Injects Pseudo-GTID entries every few seconds ({@code AutoPseudoGTID}). */
public final class PseudoGtidSchedule {

    private PseudoGtidSchedule() {}

    public static void start(
            Configuration configuration, ActorSystem<?> system, OperationServices services, ReadModel readModel) {
        if (!configuration.get(PseudoGtidKeys.AUTO_PSEUDO_GTID) || configuration.get(RecoveryKeys.OBSERVE_ONLY)) {
            return;
        }
        PseudoGtidInjector injector = new PseudoGtidInjector(
                services,
                () -> readModel.view().clusters().stream()
                        .map(ClusterView::topology)
                        .toList(),
                new SecureRandom()::nextLong);
        PeriodicTask.schedule(
                PseudoGtidInjector.INJECTION_INTERVAL, system, "Pseudo-GTID injection failed", injector::injectAll);
    }
}
