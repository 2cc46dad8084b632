import static java.nio.charset.StandardCharsets.UTF_8;

import dev.handover.replication.typed.Codec;

class PlaceOrderCodec implements Codec<OrderBook.PlaceOrder> {
    @Override
    public byte[] encode(OrderBook.PlaceOrder order) {
        return String.join("\n", order.requestId(), "" + order.count(), order.article()).getBytes(UTF_8);
    }

    @Override
    public OrderBook.PlaceOrder decode(byte[] bytes) {
        String[] lines = new String(bytes, UTF_8).split("\n", 3); // what is malformed throws, and is rejected
        return new OrderBook.PlaceOrder(lines[0], lines[2], Integer.parseInt(lines[1]));
    }
}

class NumberCodec implements Codec<Long> {
    @Override
    public byte[] encode(Long value) {
        return value.toString().getBytes(UTF_8);
    }

    @Override
    public Long decode(byte[] bytes) {
        return Long.valueOf(new String(bytes, UTF_8));
    }
}
