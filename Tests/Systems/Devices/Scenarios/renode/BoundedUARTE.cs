using Antmicro.Renode.Core;

namespace Antmicro.Renode.Peripherals.UART
{
    // The nRF52840's UART with DMA. Once a transfer has MAXCNT bytes, the chip keeps further ones in its FIFO until the next
    // STARTRX. Renode 1.16 does that only while the event ENDRX is set, and otherwise writes past the end of the buffer.
    public class BoundedUARTE : NRF52840_UART
    {
        private const long ReceiveMaximumCount = 0x538;
        private const long ReceiveAmount = 0x53C;

        public BoundedUARTE(IMachine machine) : base(machine, easyDMA: true)
        {
        }

        protected override void CharWritten()
        {
            var amount = ReadDoubleWord(ReceiveAmount);
            var hasTransferEnded = amount > 0 && amount >= ReadDoubleWord(ReceiveMaximumCount);
            if(!hasTransferEnded)
            {
                base.CharWritten();
            }
        }
    }
}
