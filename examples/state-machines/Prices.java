import static java.nio.charset.StandardCharsets.UTF_8;

import dev.handover.CommandRejectedException;
import dev.handover.replication.Command;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;

class Prices implements StateMachine { // release 1
    protected long turnover;

    @Override
    public byte[] apply(Command command) {
        String text = new String(command.payload(), UTF_8);
        if (!text.matches("[1-9][0-9]{0,8}")) {
            throw new CommandRejectedException("'" + text + "' is no amount");
        }
        long price = price(Integer.parseInt(text));
        turnover += price;
        return ("" + price).getBytes(UTF_8);
    }

    protected long price(int amount) {
        return amount * 100L;
    }

    @Override
    public StateSnapshot snapshot() {
        byte[] now = ("" + turnover).getBytes(UTF_8);
        return (StateSnapshot.Handle) out -> out.write(now);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        turnover = Long.parseLong(new String(in.readAllBytes(), UTF_8));
    }
}

class PricesWithDiscount extends Prices { // release 2
    private boolean discount;

    @Override
    public byte[] apply(Command command) {
        if (new String(command.payload(), UTF_8).equals("discount")) { // submitted when all nodes run release 2
            discount = true;
            return new byte[0];
        }
        return super.apply(command);
    }

    @Override
    protected long price(int amount) {
        return discount && amount >= 10 ? amount * 90L : super.price(amount);
    }

    @Override
    public StateSnapshot snapshot() { // as release 1 wrote it, until the discount is on
        byte[] now = (turnover + (discount ? " discount" : "")).getBytes(UTF_8);
        return (StateSnapshot.Handle) out -> out.write(now);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        String[] parts = new String(in.readAllBytes(), UTF_8).split(" ");
        turnover = Long.parseLong(parts[0]);
        discount = parts.length > 1;
    }
}
