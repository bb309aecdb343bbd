using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>
/// Subscribes each row of a table to the foreign row that it refers to, and cancels the subscription when the foreign
/// key changes.
/// </summary>
/// <param name="foreignTopic">The topic name passed to the serde for foreign keys; schema registries use it.</param>
/// <param name="valueTopic">
/// The topic name passed to the serde for values that are hashed; schema registries use it.
/// </param>
internal sealed class SubscriptionSender<TKey, TValue, TForeignKey>(
    Func<TKey, TValue, TForeignKey> foreignKeyOf,
    ISerde<TForeignKey> foreignSerde,
    string foreignTopic,
    ISerde<TValue> valueSerde,
    string valueTopic,
    bool isLeft)
    : Operator<TKey, Change<TValue>, TForeignKey, Subscription<TKey>>
{
    private readonly BytesOf<TForeignKey> _foreignKeys = new(foreignSerde, foreignTopic, isKey: true);
    private readonly BytesOf<TValue> _values = new(valueSerde, valueTopic);

    public override void Process(in Record<TKey, Change<TValue>> record)
    {
        Change<TValue> change = record.Value;
        if (change.IsOldVersion)
        {
            Drop(DropReason.Late);
            return;
        }

        if (!change.New.HasValue && !change.Old.HasValue)
        {
            return;
        }

        Maybe<TForeignKey> before = KeyOf(record.Key, change.Old);
        Maybe<TForeignKey> after = KeyOf(record.Key, change.New);
        ValueHash? hash = change.New.HasValue ? ValueHash.Of(_values.Write(change.New.Value)) : null;
        bool moved = before.HasValue
            && !_foreignKeys.Write(before).AsSpan().SequenceEqual(_foreignKeys.Write(after) ?? default);
        if (isLeft)
        {
            if (moved)
            {
                Send(record, before, SubscriptionInstruction.DeleteWithoutResponse, hash);
            }

            Send(record, after, SubscriptionInstruction.RespondAlways, hash);
        }
        else if (!after.HasValue)
        {
            if (change.New.HasValue)
            {
                Drop(DropReason.NoKey);
            }

            if (before.HasValue)
            {
                Send(record, before, SubscriptionInstruction.DeleteAndRespond, hash);
            }
        }
        else if (moved)
        {
            Send(record, before, SubscriptionInstruction.DeleteWithoutResponse, hash);
            Send(record, after, SubscriptionInstruction.RespondAlways, hash);
        }
        else
        {
            Send(record, after, SubscriptionInstruction.RespondIfPresent, hash);
        }
    }

    private Maybe<TForeignKey> KeyOf(TKey key, Maybe<TValue> value) =>
        value.HasValue ? new Maybe<TForeignKey>(foreignKeyOf(key, value.Value)) : default;

    private void Send(
        in Record<TKey, Change<TValue>> record,
        Maybe<TForeignKey> foreignKey,
        SubscriptionInstruction instruction,
        ValueHash? hash) => Forward(new Record<TForeignKey, Subscription<TKey>>(
            foreignKey,
            new Maybe<Subscription<TKey>>(
                new Subscription<TKey>(hash, instruction, record.Key, Context.TaskId.Partition)),
            record.TimestampMs,
            record.Headers));
}
