using Barnabas.Records;

namespace Barnabas.Client;

/// <summary>Serializes the keys and values of records. Thread-safe.</summary>
internal sealed class RecordSerializer<TKey, TValue>(ISerializer<TKey>? keys, ISerializer<TValue>? values)
{
    private readonly ISerializer<TKey> _keys = keys ?? Serdes.Of<TKey>();
    private readonly ISerializer<TValue> _values = values ?? Serdes.Of<TValue>();
    private readonly SerializationBuffers _buffers = new();
    private readonly bool _prepares = keys is IPreparingSerializer<TKey> || values is IPreparingSerializer<TValue>;

    /// <summary>Returns false if a serializer needs <see cref="PrepareAsync"/> for this record.</summary>
    public bool IsReady(in ProducerRecord<TKey, TValue> record) =>
        !_prepares
        || (IsReady(_keys, record.Key, record, isKey: true) && IsReady(_values, record.Value, record, isKey: false));

    /// <summary>Performs the asynchronous lookups that the serializers need for this record.</summary>
    public async ValueTask PrepareAsync(ProducerRecord<TKey, TValue> record, CancellationToken cancellation)
    {
        if (!IsReady(_keys, record.Key, record, isKey: true))
        {
            await ((IPreparingSerializer<TKey>)_keys)
                .PrepareAsync(record.Key!, Context(record, isKey: true), cancellation).ConfigureAwait(false);
        }

        if (!IsReady(_values, record.Value, record, isKey: false))
        {
            await ((IPreparingSerializer<TValue>)_values)
                .PrepareAsync(record.Value!, Context(record, isKey: false), cancellation).ConfigureAwait(false);
        }
    }

    public SerializedRecord Serialize(in ProducerRecord<TKey, TValue> record, bool isTombstone)
    {
        SerializationBuffer buffer = _buffers.Rent();
        bool hasKey = record.Key is not (null or Null);
        bool hasValue = !isTombstone && typeof(TValue) != typeof(Null);
        if (hasKey)
        {
            _keys.Serialize(record.Key!, buffer.Bytes, Context(record, isKey: true, buffer));
        }

        int keyBytes = buffer.Bytes.WrittenCount;
        if (hasValue)
        {
            if (record.Value is null)
            {
                throw new ArgumentException("The value must not be null. To delete a key, produce a Tombstone.");
            }

            _values.Serialize(record.Value, buffer.Bytes, Context(record, isKey: false, buffer));
        }

        ReadOnlySpan<byte> written = buffer.Bytes.WrittenSpan;
        return new SerializedRecord(
            _buffers,
            buffer,
            hasKey ? written[..keyBytes] : OptionalBytes.Null,
            hasValue ? written[keyBytes..] : OptionalBytes.Null,
            buffer.With(record.Headers));
    }

    private static SerializationContext Context(in ProducerRecord<TKey, TValue> record, bool isKey) =>
        new(record.Topic, isKey, record.Headers ?? []);

    // The value's serializer also sees the headers that the key's has added.
    private static SerializationContext Context(
        in ProducerRecord<TKey, TValue> record, bool isKey, SerializationBuffer buffer) =>
        new(record.Topic, isKey, buffer.With(record.Headers) ?? []) { AddedHeaders = buffer.Headers };

    private static bool IsReady<T>(
        ISerializer<T> serializer, T? value, in ProducerRecord<TKey, TValue> record, bool isKey) =>
        value is null
        || serializer is not IPreparingSerializer<T> preparing
        || preparing.IsReady(value, Context(record, isKey));
}
