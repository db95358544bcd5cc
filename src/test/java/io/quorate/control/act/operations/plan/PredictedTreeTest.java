package io.quorate.control.act.operations.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Topologies;
import org.junit.jupiter.api.Test;

class PredictedTreeTest {

    /** db1 sorts first by name but is only a replica of a co-primary. */
    @Test
    void drawsOneOfTwoCoPrimariesAsTheRoot() {
        String tree =
                PredictedTree.draw(Topologies.parse("""
                db5 primary
                + db1
                + db7
                """), Prediction.of(Topologies.key("db5"), Topologies.key("db7")));
        assertThat(tree).isEqualTo("""
                db5:3306   (moved)   replicates from db7:3306
                + db1:3306
                + db7:3306
                """);
    }
}
