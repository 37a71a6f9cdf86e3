package dev.kelvin.bench.report;

import java.math.BigDecimal;
import java.util.Optional;

/**
 * The table of a comparison. It has the numbers of both systems, and the target that Kelvin has to
 * meet.
 */
public final class Verdicts implements Report {
  private final Table table = new Table("what", "etcd", "Kelvin", "ratio", "target", "holds");
  private final Table results = new Table("what", "etcd", "Kelvin", "ratio");
  private final Table ofKelvin = new Table("what", "Kelvin");
  private final Plot plot = new Plot();
  private int missed;
  private boolean compared;

  /** Less is better: Kelvin's number may be at most {@code factor} times etcd's. */
  public void atMost(String what, double etcd, double kelvin, double factor, int digits) {
    boolean holds = kelvin <= factor * etcd;
    add(what, etcd, kelvin, digits, "≤ " + exact(factor) + " ×", holds);
  }

  /** More is better: Kelvin's number must be at least {@code factor} times etcd's. */
  public void atLeast(String what, double etcd, double kelvin, double factor, int digits) {
    boolean holds = kelvin >= factor * etcd;
    add(what, etcd, kelvin, digits, "≥ " + exact(factor) + " ×", holds);
  }

  /** Kelvin's number must be under {@code limit}; etcd's, if there is one, is only shown. */
  public void under(String what, double etcd, double kelvin, double limit, int digits) {
    add(what, etcd, kelvin, digits, "< " + exact(limit), kelvin < limit);
  }

  /** Kelvin's number must be 0; etcd's is only shown. */
  public void none(String what, double etcd, double kelvin) {
    add(what, etcd, kelvin, 0, "0", kelvin == 0);
  }

  /** Adds numbers without a target. */
  public void shown(String what, double etcd, double kelvin, int digits) {
    row(what, etcd, kelvin, digits, "", "");
  }

  public Table table() {
    return table;
  }

  /** The same table without the targets, for readers who choose between the systems. */
  public Table results() {
    return compared ? results : ofKelvin;
  }

  public Plot plot() {
    return plot;
  }

  @Override
  public String text() {
    return table().text();
  }

  @Override
  public String markdown() {
    return results().markdown();
  }

  @Override
  public Optional<String> svg() {
    return compared ? Optional.of(plot().svg()) : Optional.empty();
  }

  @Override
  public int missed() {
    return missed;
  }

  private void add(
      String what, double etcd, double kelvin, int digits, String target, boolean holds) {
    missed += holds ? 0 : 1;
    row(what, etcd, kelvin, digits, target, holds ? "yes" : "no");
  }

  private void row(
      String what, double etcd, double kelvin, int digits, String target, String holds) {
    table.row(what, plain(etcd, digits), plain(kelvin, digits), ratio(etcd, kelvin), target, holds);
    results.row(what, plain(etcd, digits), plain(kelvin, digits), ratio(etcd, kelvin));
    ofKelvin.row(what, plain(kelvin, digits));
    compared |= !Double.isNaN(etcd);
    // All numbers but rates are costs.
    plot.add(what, what.contains("per second") ? kelvin / etcd : etcd / kelvin);
  }

  /** Formats a target with the decimals that it has. */
  private static String exact(double target) {
    return BigDecimal.valueOf(target).stripTrailingZeros().toPlainString();
  }

  private static String plain(double value, int digits) {
    return Table.plain(value, digits);
  }

  private static String ratio(double etcd, double kelvin) {
    double ratio = kelvin / etcd;
    return Double.isFinite(ratio) ? Table.plain(ratio, 2) : "-";
  }
}
