package io.quorate.control.observe.readmodel;

import io.quorate.base.text.ShellWord;

/**
 * A cluster claims an alias that another cluster has. The holder keeps the alias until an operator resolves the
 * conflict.
 *
 * @param holder the name of the cluster that has the alias
 */
public record AliasConflict(String alias, String holder) {

    /** A message for operators, with the remedy. */
    public String describe(String clusterName) {
        return clusterName + " claims the alias '" + alias + "', which already belongs to " + holder
                + "; give one of the clusters a different alias: quorate-client set-cluster-alias "
                + ShellWord.of(clusterName) + " NAME";
    }
}
