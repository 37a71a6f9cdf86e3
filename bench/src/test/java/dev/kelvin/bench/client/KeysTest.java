package dev.kelvin.bench.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeysTest {
  private final Keys keys = new Keys("k", 1000, 5000);

  @Test
  void scatteredPutsWriteEachKeyOnce() {
    var written = IntStream.range(0, 1000).mapToObj(number -> keys.scatteredPut(number).getKey());
    assertEquals(1000, written.distinct().count());
  }

  @Test
  void someKeysAreNeighboursInTheMiddle() {
    assertEquals("k/000495", keys.some(10).getKey().toStringUtf8());
    assertEquals("k/000505", keys.some(10).getRangeEnd().toStringUtf8());
    assertEquals(keys.all().build(), keys.some(1000).build());
  }

  @Test
  void theKeysOfAnAnswerAreCountedWithoutItsOtherFields() {
    var answer = RangeResponse.newBuilder().setMore(true).setCount(1000);
    answer.getHeaderBuilder().setMemberId(2).setRevision(7);
    for (int number = 0; number < 3; number++) {
      answer.addKvs(KeyValue.newBuilder().setKey(keys.key(number)).setValue(keys.newValue()));
    }
    assertEquals(3, new KeyCount().parse(answer.build().toByteString().newInput()));
  }
}
