package dev.kelvin.peer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.peer.Hello;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class MemberProofsTest {
  private static final Hello ONE_TO_TWO = Hello.newBuilder().setFrom(1).setTo(2).build();
  private static final Hello TWO_TO_ONE = Hello.newBuilder().setFrom(2).setTo(1).build();

  private static MemberProofs with(String secret) {
    return new MemberProofs(() -> ByteString.copyFromUtf8(secret), () -> true);
  }

  /** Returns the second attempt of the first member. */
  private static Hello answer(MemberProofs one, MemberProofs two) {
    var refusal = two.refuse(one.sign(ONE_TO_TWO)).orElseThrow();
    assertTrue(one.learn(2, refusal));
    assertFalse(one.learn(2, refusal), "the same challenge is no reason to try again at once");
    return one.sign(ONE_TO_TWO);
  }

  @Test
  void aProofHoldsOnlyForOneSenderAndOneProcess() {
    var two = with("secret");
    var proven = answer(with("secret"), two);
    assertTrue(two.refuse(proven).isEmpty());
    assertTrue(two.refuse(proven.toBuilder().setFrom(3).build()).isPresent());
    assertTrue(with("secret").refuse(proven).isPresent());
  }

  @Test
  void withoutTheSecretOnlyTheMemberAtTheListedAddressGetsIn() {
    var one = with("other");
    var two = with("secret");
    assertTrue(two.refuse(answer(one, two)).isPresent());
    assertTrue(
        one.refuse(two.sign(TWO_TO_ONE)).isEmpty(), "it returns the ticket of the refused call");
    assertTrue(two.refuse(one.sign(ONE_TO_TWO)).isEmpty());
    assertTrue(two.refuse(one.sign(ONE_TO_TWO).toBuilder().setFrom(3).build()).isPresent());
    assertTrue(two.refuse(with("other").sign(ONE_TO_TWO)).isPresent());
  }

  @Test
  void aNodeWithoutASecretTakesNoEmptyProof() {
    assertTrue(with("").refuse(ONE_TO_TWO).isPresent());
  }
}
